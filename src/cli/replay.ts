/** `electorate replay`: opens a recording in a browser, or exports its last election as an animated SVG. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { plainText } from '../base/text/plain-text.js';
import { refuseOption, resolveOptions } from '../base/options/option-table.js';
import { animateElection } from '../report/live/animation.js';
import { ClusterTimeline, type TimelineEvent } from '../report/live/browser/timeline.js';
import { livePage, serializeEvents } from '../report/live/page.js';
import { readRecording } from '../report/live/recording.js';
import type { CommandSpec } from './command.js';
import { canOpenBrowser, openBrowser } from '../report/live/open-browser.js';
import { checkOutput, outputPath, writePage } from '../report/output/files.js';
import { outputTable } from './output/flags.js';

const replayTable = {
  picture: {
    type: 'path',
    default: null,
    defaultText: 'none',
    flag: '--picture <file>',
    about: 'export the last election as an animated SVG instead of opening a browser; use - for stdout',
  },
  force: { type: 'switch', default: false, flag: '--force', about: outputTable.force.about },
} as const;

export const replay: CommandSpec = {
  usage: 'replay <recording>',
  description:
    'Prints the event log of a recording made with `up --record`. On a desktop, it also opens the ' +
    "recording in a browser, where it can be played at any speed. It uses this version's player, and " +
    'runs no script of the file.',
  examples: ['up --record cluster.html', 'replay cluster.html', 'replay cluster.html --picture election.svg'],
  options: replayTable,
  run: async ([given], [file = '']) => {
    const { picture, force } = resolveOptions(replayTable, given);
    if (picture !== null) checkOutput('picture', outputPath(picture), force);
    const events = await readRecording(file);
    if (picture !== null) {
      const story = new ClusterTimeline(Number.POSITIVE_INFINITY);
      for (const event of events) story.add(event);
      const drawn = animateElection(story);
      if (drawn === null)
        refuseOption('picture', picture, 'to be omitted, because the recording contains no election');
      return await writePage(outputPath(picture), drawn);
    }
    const lines = events
      .toSorted((a, b) => a.atMs - b.atMs)
      .flatMap(({ atMs, text }) => {
        const time = `${(atMs / 1000).toFixed(3).padStart(9)}  `;
        return text === undefined ? [] : time + text.replaceAll('\n', `\n${' '.repeat(time.length)}`);
      });
    const heading = (['failure', 'origin'] as const).flatMap(
      (field) => events.find((event) => event[field] !== undefined)?.[field] ?? [],
    );
    process.stdout.write(`${plainText([...heading, ...lines].join('\n'))}\n`);
    if (canOpenBrowser()) await openInPlayer(events);
  },
};

/**
 * Opens a private page with our own player and the validated events, because the user's file may contain any script.
 * The page is in the home folder, where a sandboxed browser can read it, and each replay replaces it.
 */
async function openInPlayer(events: readonly TimelineEvent[]): Promise<void> {
  const path = resolve(homedir(), 'electorate-replay-copy.html');
  await writePage(path, `${await livePage()}\n${serializeEvents(events)}</script>`, { isPrivate: true });
  const address = pathToFileURL(path).href;
  process.stdout.write(`\nOpen the recording: ${address}\n`);
  openBrowser(address);
}
