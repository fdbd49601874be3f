import test from 'ava';
import { inertMarkup } from '../../../src/report/live/inert-markup.js';

test('the markup of an explanation is accepted unchanged', (t) => {
  const markup = `<p class="quiet">1 &lt; 2<wbr /></p><svg viewBox="0 0 1 1"><use href="#sign-ready" x="1"/></svg>`;
  t.is(inertMarkup(markup), markup);
});

for (const markup of [
  '<script>run()</script>',
  '<img src="x" onerror="run()">',
  '<p onclick="run()">',
  '<p\u00A0class="x onclick=run() ">',
  '<svg ONLOAD="run()">',
  '<svg/onload="run()">',
  '<svg onload=run()>',
  `<p class='"' onclick="run()">`,
  '<use href="data:image/svg+xml,x"/>',
  '<use xlink:href="other.svg"/>',
  '<a href="#x">',
  '<meta http-equiv="refresh" content="0">',
  '<iframe srcdoc="x">',
  '<param name="x">',
  '<<p>script>',
  '<!-- <p class="-->">',
  '<p class="',
])
  test(`markup that could do more than display is refused: ${markup}`, (t) => {
    t.throws(() => inertMarkup(markup), { message: /text, tables and drawings only/u });
  });
