/**
 * The style sheet of the HTML report. It supports light and dark mode, widths from 320 pixels, and printing.
 */
import { paletteCss, signCss } from '../draw/palette.js';

export const pageStyle: string = `${paletteCss}${signCss}
* { box-sizing: border-box; }
html { color-scheme: light dark; background: var(--paper); color: var(--ink); -webkit-text-size-adjust: 100%; }
body { margin: 0 auto; max-width: 1360px; padding: 28px 20px 64px; font: 16px/1.5 system-ui, sans-serif; }
h1 { font-size: clamp(1.15rem, 1rem + 0.6vw, 1.5rem); line-height: 1.3; margin: 0; max-width: 68ch; text-wrap: balance; }
h2 { font-size: 1.3rem; margin: 0; }
h3 { font-size: 1.05rem; margin: 0; }
p { margin: 0; max-width: 75ch; overflow-wrap: anywhere; }
.question { color: var(--muted); margin-bottom: 4px; }
.quiet { color: var(--muted); font-size: .9rem; }
.warning, .bad { background: var(--warning); border-left: 4px solid var(--s5); padding: 10px 14px; border-radius: 4px; }
.bad { border-color: var(--alert); font-weight: 600; white-space: pre-wrap; overflow-wrap: anywhere; }
.good { color: var(--good); font-weight: 600; }
:focus-visible { outline: 3px solid var(--s0); outline-offset: 3px; border-radius: 4px; }
/* Charts, tables and lists stand side by side where there is room for two; everything else goes across. */
section { display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px 40px; align-items: start; }
section + section { margin-top: 48px; }
@media (min-width: 1080px) {
  section { grid-template-columns: repeat(2, minmax(0, 1fr)); }
  section > p, section > h1, section > h2, section > pre, section > details, section > .whole, dl.facts { grid-column: 1 / -1; }
  /* So does a table that has nothing beside it. */
  :is(h1, h2, p) + .scroll:not(:has(+ figure, + .scroll:not(.whole))) { grid-column: 1 / -1; }
}
details { border-top: 1px solid var(--grid); padding-top: 12px; }
summary { cursor: pointer; font-weight: 600; overflow-wrap: anywhere; }
details > section { margin: 12px 0 16px; }
figure { margin: 18px 0 0; max-width: 760px; min-width: 0; }
.legend { display: flex; flex-wrap: wrap; gap: 3px 18px; list-style: none; margin: 8px 0 0; padding: 0; font-size: .88rem; font-variant-numeric: tabular-nums; }
.swatch { width: 28px; height: 12px; vertical-align: -1px; overflow: visible; }
.plot-area { position: relative; margin-top: 6px; touch-action: pan-y; cursor: crosshair; }
.plot-area > svg { display: block; width: 100%; height: auto; font-family: inherit; }
.plot-area svg text { white-space: pre; }
.plot-area > svg + svg { display: none; }
@media (max-width: 560px) { .plot-area > svg { display: none; } .plot-area > svg + svg { display: block; } }
.cursor { fill: none; stroke: var(--ink); stroke-width: 2; }
.tip { position: absolute; left: 0; top: 0; max-width: min(320px, 100%); padding: 6px 10px; background: var(--ink); color: var(--paper); border-radius: 6px; font-size: .85rem; line-height: 1.35; pointer-events: none; }
.tip.opens::after { content: ' – click for details'; opacity: .75; }
button { font: inherit; font-size: .9rem; color: inherit; background: var(--panel); border: 1px solid var(--muted); border-radius: 6px; padding: 2px 10px; min-height: 34px; cursor: pointer; white-space: nowrap; }
button:disabled { opacity: .5; cursor: default; }
[hidden] { display: none !important; }
pre { margin: 0; max-width: 75ch; padding: 14px 16px; background: var(--panel); border: 1px solid var(--grid); border-radius: 8px; white-space: pre-wrap; overflow-wrap: anywhere; font: .9rem/1.5 ui-monospace, monospace; user-select: all; }
.scroll { overflow-x: auto; min-width: 0; margin-top: 18px; }
table { border-collapse: collapse; font-size: .92rem; font-variant-numeric: tabular-nums; }
th, td { text-align: left; padding: 5px 14px 5px 0; border-bottom: 1px solid var(--grid); vertical-align: top; }
.figure { text-align: right; }
@media (min-width: 561px) { td.figure { white-space: nowrap; } }
.interval { white-space: nowrap; }
caption { max-width: calc(100vw - 40px); text-align: left; font-size: 1.05rem; font-weight: 700; overflow-wrap: anywhere; }
.scroll .quiet { margin-top: 8px; }
thead th { color: var(--muted); font-weight: 600; border-bottom-color: var(--muted); vertical-align: bottom; }
tbody th { font-weight: 600; overflow-wrap: break-word; }
code { font: .9em ui-monospace, monospace; white-space: nowrap; }
@media (max-width: 560px) { p code { display: inline-block; white-space: normal; } }
@media (max-width: 560px) { table { font-size: .78rem; line-height: 1.35; } th, td { padding-right: 12px; } td.text { overflow-wrap: break-word; } thead th { font-size: .73rem; } table button { white-space: normal; overflow-wrap: normal; padding: 2px 6px; } th:last-child, td:last-child { padding-right: 0; } }
@media (max-width: 560px) { table:has(.secondary) { display: grid; grid-template-columns: repeat(32, auto); justify-content: start; & :is(thead, tbody) { display: contents; } & :is(caption, tr) { grid-column: 1 / -1; } & tr { display: grid; grid-template-columns: subgrid; } & thead th { align-content: end; } & :is(th, td):last-child { padding-right: 12px; } & .secondary { order: 1; } } }
dl.facts { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 290px), 1fr)); gap: 0 32px; margin: 0; font-size: .9rem; }
dl.facts div { display: flex; justify-content: space-between; gap: 12px; border-bottom: 1px solid var(--grid); padding: 3px 0; }
dl.long { grid-template-columns: minmax(0, 75ch); } dl.long div { justify-content: start; } dl.long dt { flex: 0 0 11em; } dl.long dd { text-align: left; }
dt { color: var(--muted); } dd { margin: 0; text-align: right; overflow-wrap: break-word; max-width: 70%; }
dialog { width: min(900px, calc(100vw - 24px)); max-height: calc(100vh - 24px); padding: 0; color: inherit; background: var(--paper); border: 1px solid var(--muted); border-radius: 10px; }
dialog::backdrop { background: rgb(0 0 0 / .5); }
dialog header { position: sticky; top: 0; display: flex; gap: 8px; align-items: center; padding: 12px 16px; background: var(--panel); border-bottom: 1px solid var(--grid); }
dialog h2 { flex: 1 1 auto; font-size: 1.1rem; }
dialog .body { display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px; padding: 14px 16px 20px; }
dialog h1 { font-size: 1.05rem; line-height: 1.4; max-width: none; }
.course { display: block; width: 100%; font-size: 12px; fill: var(--ink); overflow: visible; }
.course > rect, .swatch rect { stroke: var(--ink); stroke-width: .8; }
@media print { body { max-width: none; } button { border: 0; padding: 0; } figure, table { break-inside: avoid; } }
`;
