/** Builds the live page, which also plays recordings: one HTML file with inline styles and scripts. */
import type { TimelineEvent } from './browser/timeline.js';
import { markup, trusted } from '../render/markup.js';
import { electionDialog, inlineScript, pageHead } from '../render/page.js';
import { pageStyle } from '../render/style.js';

const link = '<path d="M1 6H27" />';
const message = '<path d="M1 6H21" /><circle cx="22" cy="6" r="4" />';

/** The marks of the diagram and the time bar: the class, the SVG and the meaning of each. */
const legend = [
  ['link', link, 'follows leader'],
  ['heartbeat', message, 'heartbeat, entries'],
  ['request', message, 'vote request'],
  ['granted', message, 'vote granted'],
  ['refused', message, 'vote rejected'],
  ['broken', link, 'broken link'],
  ['delayed', link, 'delayed link'],
  ['lossy', link, 'lossy link'],
  ['lease', '<path d="M14 1a5 5 0 1 1-5 5" />', 'minimum timeout remaining'],
  ['timer', '<circle cx="14" cy="6" r="5" />', 'election timer still running'],
  ['disk', '<rect x="3" y="2" width="22" height="8" /><path class="done" d="M3 2h12v8H3z" />', 'disk write'],
  ['committed', '<path d="M10 2h8v8h-8z" />', 'committed entry'],
  ['open', '<path d="M10 2h8v8h-8z" />', 'uncommitted entry'],
  ['discarded', '<path d="M10 2h8v8h-8zl8 8m0-8l-8 8" />', 'discarded entry'],
  ['snapshot', '<path d="M6 2h15v8H6z" />', 'snapshot'],
  ['nobody', '<rect x="10" width="8" height="12" />', 'no leader'],
  ['outage', '<path d="M1 6H27" />', 'write outage'],
  ['writes', '<path d="M6 2v8m5-8v8m5-8v8m5-8v8" />', 'acknowledged writes'],
  ['done', '<path d="M14 11l-5-9h10z" />', 'action'],
] as const;

/** Each slider's name, label, maximum, step and unit. */
const sliders = [
  ['delay', 'Link delay', 100, 5, 'ms'],
  ['loss', 'Message loss', 50, 5, '%'],
  ['disk', 'Disk latency', 100, 5, 'ms'],
  ['busy', 'Node CPU load', 90, 5, '%'],
  ['burn', 'Busy threads', 16, 1, ''],
] as const;

/**
 * Returns the page's HTML, ending in an open `<script>` element. A recording appends its events to that
 * element as lines of JSON (see {@link serializeEvents}). The element needs no closing tag, so the file stays
 * usable even if the process is killed.
 *
 * @param methods The cluster methods that the page may call. An empty list makes the page read-only.
 * @param speed The cluster's speed relative to real time.
 */
export async function livePage(methods: readonly string[] = [], speed = 1): Promise<string> {
  const script = await inlineScript(new URL('./browser/main.js', import.meta.url));
  return markup`${pageHead('Live cluster', pageStyle + sceneStyle + liveStyle, "; connect-src 'self'")}
    <main id="live" class="live" data-methods="${methods.join(' ')}" data-speed="${String(speed)}">
      <p class="question">Raft leader election<span id="origin"></span></p>
      <h1 id="answer" role="status"><span id="sentence"></span><span id="lasted" aria-hidden="true"></span></h1>
      <p class="row">
        <button id="next" class="first">Crash the leader</button>
        <button id="slowly" class="first" data-key="w" disabled>Replay in slow motion <kbd>w</kbd></button>
        <button id="steps" disabled>Explain step by step</button>
      </p>
      <p id="problem" class="problem" role="alert"></p>
      <div class="stage">
        <section aria-label="Cluster diagram">
          <svg id="scene" role="group" aria-label="Nodes"><g aria-hidden="true"></g><g></g><path class="gesture" /></svg>
          <p id="now" class="quiet"></p>
          <div class="time">
            <svg id="bands" aria-hidden="true"></svg>
            <input id="moment" type="range" step="any" aria-label="Playback position" />
          </div>
          <p class="row">
            <button data-key="ArrowLeft" aria-label="Step back">◀ Step</button>
            <button id="play" data-key=" ">Pause</button>
            <button data-key="ArrowRight" aria-label="Step forward">Step ▶</button>
            <label>Speed <select id="speed">
              <option>automatic</option>
              <option value="1">real time</option>
              ${[10, 100, 1000].map((factor) => markup`<option value="${String(1 / factor)}">1/${String(factor)}</option>`)}
            </select></label>
            <button id="present" data-key="n" hidden>Back to live <kbd>n</kbd></button>
          </p>
          <ul class="legend">${legend.map(([kind, mark, label]) => markup`<li><svg class="swatch" viewBox="0 0 28 12" aria-hidden="true"><g class="${kind}">${trusted(mark)}</g></svg> ${label}</li>`)}</ul>
        </section>
        <section aria-label="Controls and event log">
          <div class="doing">
            <h2 id="chosen"></h2>
            <p id="to-node" class="row"></p>
            <h3>Cluster</h3>
            <p id="to-cluster" class="row"></p>
            <div class="sliders">${sliders.map(([name, label, max, step, unit]) => markup`<label>${label} <input type="range" data-slide="${name}" data-unit="${unit}" min="0" max="${max}" step="${step}" value="0" /><output>0 ${unit}</output></label>`)}</div>
            <p class="quiet">In the diagram, drag from one node to another to cut their link. Draw a loop around nodes to partition them from the rest.</p>
          </div>
          <div class="acted">
            <h3>Actions</h3>
            <ol id="actions" tabindex="0" aria-label="Actions"></ol>
          </div>
          <div class="scripted">
            <div class="row"><h3>Equivalent script</h3> <button id="copy">Copy</button></div>
            <pre id="script" tabindex="0"></pre>
          </div>
          <h3>Event log</h3>
          <ol id="told" role="log" tabindex="0"></ol>
        </section>
      </div>
    </main>
    ${electionDialog}
    <noscript><p>This page requires JavaScript.</p></noscript>
    <script type="module">${trusted(script)}</script>
    <script type="application/json" id="story">`.text;
}

/** Serializes events as one line of JSON. `<` is escaped, so that the data cannot close its `<script>`. */
export function serializeEvents(events: readonly TimelineEvent[]): string {
  return `${JSON.stringify(events).replaceAll('<', String.raw`\u003c`)}\n`;
}

/** The CSS for nodes, links and messages. It uses the color variables of the report palette. */
export const sceneStyle: string = `
.node { cursor: pointer; outline: none; }
.node text { text-anchor: middle; fill: var(--ink); font-size: 12px; }
.node .role, .node .index, .node .discarded text { stroke: var(--panel); stroke-width: 4; stroke-linejoin: round; paint-order: stroke; }
.node .name { font-weight: 700; font-size: 15px; }
.node .index { text-anchor: start; font-size: 10px; fill: var(--muted); }
.node .unfit { font-size: 10px; font-weight: 700; fill: var(--alert); stroke: var(--paper); stroke-width: 3; paint-order: stroke; }
.node .body { fill: var(--paper); stroke: var(--ink); stroke-width: 2; }
.node .halo { fill: none; stroke: none; }
.node.leader .body { fill: var(--s0); stroke: var(--s0); }
.node.leader .name, .node.leader .term { fill: var(--paper); }
.node.candidate .body { stroke: var(--s1); stroke-width: 4; }
.node.down .body { stroke: var(--muted); stroke-dasharray: 4 5; } .node.down .name { fill: var(--muted); text-decoration: line-through; }
.node.hung .body { fill: var(--grid); stroke: var(--muted); stroke-dasharray: 1 4; }
.node.selected .halo { stroke: var(--ink); stroke-width: 1.5; stroke-dasharray: 2 4; }
.node.marked .halo { stroke: var(--s3); stroke-width: 4; }
.node:focus-visible .halo { stroke: var(--s0); stroke-width: 4; stroke-dasharray: none; }
.committed, .snapshot { fill: var(--good); stroke: var(--good); } .snapshot { fill: url(#phase-ready); } .open { fill: var(--panel); stroke: var(--ink); }
.discarded path { fill: var(--panel); stroke: var(--alert); stroke-linejoin: round; }
.node .discarded text { text-anchor: start; font-size: 10px; font-weight: 700; fill: var(--alert); }
.link { stroke: var(--grid); stroke-width: 2; }
.flow { stroke: var(--s0); stroke-width: 4; stroke-linecap: round; stroke-dasharray: 0 16; }
.broken { stroke: var(--alert); stroke-width: 2; stroke-dasharray: 2 7; }
.delayed { stroke: var(--s5); stroke-width: 10; stroke-opacity: .25; }
.lossy { stroke: var(--s4); stroke-width: 10; stroke-opacity: .6; stroke-dasharray: 2 10; }
.heartbeat, .entries, .answer { stroke: var(--s0); stroke-width: 1.6; fill: var(--s0); } .answer { stroke-dasharray: 3 3; }
.request { fill: var(--muted); stroke-width: 2; } .granted { fill: var(--good); stroke-width: 3; } .refused { fill: var(--alert); stroke-width: 2.4; }
.lease { fill: none; stroke: var(--s2); stroke-width: 4; }
.timer { fill: none; stroke: var(--s2); stroke-width: 3; stroke-dasharray: 2 3; }
.disk rect { fill: var(--paper); stroke: var(--s5); } .disk .done { fill: var(--s5); }
.gesture { fill: none; stroke: var(--alert); stroke-width: 3; stroke-dasharray: 6 5; }
`;

/** Every box whose content changes by itself has a fixed size, so that no control moves under the pointer. */
const liveStyle = `
html { overflow-y: scroll; }
.live :is(.question, h1, #chosen, #now) { height: calc(var(--lines) * 1lh); max-width: none; overflow-y: auto; overflow-wrap: anywhere; }
.live .question { --lines: 2; font-size: .9rem; } .live h1 { --lines: 6; } #chosen, #now { --lines: 3; }
@media (min-width: 560px) { .live h1 { --lines: 4; } #chosen, #now { --lines: 2; } }
@media (min-width: 720px) { .live h1 { --lines: 3; } }
@media (min-width: 1200px) { .live h1 { --lines: 2; } .live .question { --lines: 1; } }
#next { width: 17.5em; overflow: hidden; text-overflow: ellipsis; } #play, #copy { width: 5.5em; }
#present[hidden] { display: block !important; visibility: hidden; }
.live h1 { font-size: clamp(1rem, .85rem + .6vw, 1.4rem); text-wrap: pretty; font-variant-numeric: tabular-nums; } .alarming { color: var(--alert); }
#chosen { font-size: 1.05rem; line-height: 1.3; align-content: end; }
.row { display: flex; flex-wrap: wrap; gap: 8px; align-items: center; max-width: none; }
.live > .row { margin: 12px 0; }
.first { background: var(--s0); color: var(--paper); border-color: var(--s0); font-weight: 600; }
button[data-key]::first-letter { text-transform: uppercase; }
kbd { font: .8em ui-monospace, monospace; opacity: .7; border: 1px solid currentColor; border-radius: 3px; padding: 0 4px; margin-left: 2px; }
select { font: inherit; color: inherit; background: var(--panel); border: 1px solid var(--muted); border-radius: 6px; min-height: 34px; }
.doing { display: grid; gap: 10px; }
.problem:not(:empty) { position: fixed; z-index: 1; inset: auto 0 0; max-width: none; max-height: 7lh; overflow-y: auto; padding: 10px 20px; background: var(--alert); color: var(--paper); font-weight: 600; }
.stage { display: grid; gap: 24px 40px; grid-template-columns: minmax(0, 1fr); }
.stage section { display: flex; flex-direction: column; align-items: stretch; gap: 12px; margin: 0; }
@media (min-width: 900px) { .stage { grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); } }
.flow { stroke-dashoffset: var(--flown); }
#scene { width: 100%; height: clamp(330px, 52vh, 560px); background: var(--panel); border-radius: 12px; touch-action: pan-y; user-select: none; }
#now { font-variant-numeric: tabular-nums; white-space: pre-wrap; }
.time { position: relative; }
/* As far as the thumb of the slider goes. */
#bands { width: calc(100% - 16px); margin: 0 8px; height: 66px; display: block; font-size: 12px; fill: var(--ink); }
.led rect { fill: var(--detect); } .nobody rect, .done { fill: var(--alert); } .nobody text { fill: var(--paper); }
.writes { stroke: var(--good); } .outage { stroke: var(--alert); stroke-width: 4; }
.sliders { display: grid; grid-template-columns: repeat(auto-fit, minmax(230px, 1fr)); gap: 6px 24px; }
.sliders label { display: grid; grid-template-columns: 8em 1fr 3.4em; gap: 8px; align-items: center; font-size: .92rem; }
.sliders input { width: 100%; min-width: 0; accent-color: var(--s0); }
#moment { width: 100%; margin: 0; height: 28px; accent-color: var(--s0); }
.stage pre { height: 12em; overflow: auto; }
.scripted, .acted { display: grid; gap: 8px; } #script { user-select: text; white-space: pre-wrap; }
#actions:empty::before { content: 'None yet'; color: var(--muted); }
#actions { list-style: none; margin: 0; padding: 0; height: 4lh; overflow-y: auto; font-size: .92rem; overflow-wrap: anywhere; }
#actions code { white-space: normal; } #actions .outcome, #told li, .problem { white-space: pre-line; }
#actions .outcome { font-weight: 600; color: var(--muted); } #actions [data-outcome=pending] .outcome { color: var(--ink); }
#actions [data-outcome=committed] .outcome { color: var(--good); }
#actions :is([data-outcome=refused], [data-outcome=unknown]) .outcome { color: var(--alert); }
#told { position: relative; list-style: none; margin: 0; padding: 0; height: 340px; overflow-y: auto; font-size: .92rem; }
#told li { padding: 3px 0; border-bottom: 1px solid var(--grid); overflow-wrap: anywhere; }
#told [aria-current] { background: var(--detect); }
#told button { min-height: 24px; padding: 0 6px; font-variant-numeric: tabular-nums; margin-right: 4px; }
.cannot-act .gesture { display: none; } .cannot-act .doing .quiet { opacity: .5; }
.watching :is(.doing, .acted, #next, .scripted:has(#script:empty)) { display: none; }
`;
