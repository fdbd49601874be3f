import test from 'ava';
import { escapeMarkup } from '../../../src/report/browser/escape.js';
import { ClusterTimeline, type TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { markup, trusted } from '../../../src/report/render/markup.js';
import { animateElection } from '../../../src/report/live/animation.js';

test('template values are escaped, in text and in attributes', (t) => {
  const name = `<b> & "n1's"`;
  t.is(markup`<p title="${name}">${name}</p>`.text, `<p title="${escaped}">${escaped}</p>`);
  t.is(escapeMarkup(name), escaped);
});

const escaped = '&lt;b&gt; &amp; &quot;n1&#39;s&quot;';

test('nested markup is not escaped, alone or in lists', (t) => {
  const items = ['a', '<'].map((item) => markup`<li>${item}</li>`);
  t.is(markup`<ul>${items}${trusted('<hr>')}${3}</ul>`.text, '<ul><li>a</li><li>&lt;</li><hr>3</ul>');
});

test('no field of a timeline becomes markup in its drawing, whatever its type', (t) => {
  const tag = '<script>';
  const change = {
    state: 'up',
    role: tag,
    term: tag,
    leader: `${tag}2`,
    last: tag,
    committed: 0,
    snapshot: 0,
  };
  const story = new ClusterTimeline();
  for (const moment of [
    { atMs: 0, node: `${tag}1`, change },
    { atMs: 0, node: `${tag}2`, change },
    { atMs: 5, node: `${tag}1`, message: { kind: tag, from: `${tag}2`, sentMs: 4, arrivedMs: 5 } },
    { atMs: 9, text: tag, election: { lostMs: 1, readyMs: 8, title: tag, body: tag } },
  ])
    story.add(moment as unknown as TimelineEvent);
  const picture = animateElection(story) ?? '';
  t.true(picture.includes('&lt;script&gt;'));
  t.false(picture.includes(tag));
});
