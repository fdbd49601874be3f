/** Writes and reads cluster recordings. A recording is one HTML file that replays the run in any browser. */
import { appendFileSync, truncateSync, writeFileSync } from 'node:fs';
import { plainText } from '../../base/text/plain-text.js';
import { messageOf } from '../../base/errors.js';
import { maxRecordingBytes } from '../../base/limits.js';
import {
  boolean,
  listOf,
  maybe,
  number,
  object,
  oneOf,
  orNull,
  parseJson,
  readAs,
  readText,
  string,
  unreadable,
  type Shape,
} from '../../lab/result/files/shape.js';
import { isReplicationEvent, type TimelineEvent, type NodeView } from './browser/timeline.js';
import { inertMarkup } from './inert-markup.js';
import { serializeEvents } from './page.js';
import { signature } from '../render/signature.js';
import type { EventFeed } from './feed.js';

/** To limit the file size, replication events are recorded only in the first `sampleMs` of each period. */
const samplePeriodMs = 200;
const sampleMs = 20;
/**
 * For this long after a role change, all replication events are recorded, because a leader's first entries
 * are part of its election.
 */
const electionWindowMs = 1000;

/** The text that follows the last event of a recording. */
export const pageEnd: string = `</script>\n${signature}\n`;

/**
 * Writes the page to a file and appends the feed's events until disposed. The file stays playable if the
 * process is killed at any point.
 *
 * @param page The HTML returned by `livePage`.
 * @param send Takes the text instead of the file, if `file` names a pipe or the like.
 */
export function recordFeed(
  feed: EventFeed,
  file: string,
  page: string,
  send?: (text: string) => void,
): Disposable & { readonly file: string } {
  const append = send ?? ((text: string): void => appendFileSync(file, text));
  const head = `${page}\n`;
  let bytes = Buffer.byteLength(head);
  let roleChangedMs = 0;
  /** The message explaining why recording stopped early, until it has been printed. */
  let pendingNotice = '';
  const isKept = (event: TimelineEvent): boolean => {
    if (event.change?.role !== undefined) roleChangedMs = event.atMs;
    return (
      !isReplicationEvent(event) ||
      event.atMs < roleChangedMs + electionWindowMs ||
      event.atMs % samplePeriodMs < sampleMs
    );
  };
  const read = (events: readonly TimelineEvent[]): void => {
    const line = serializeEvents(events.filter(isKept));
    const size = Buffer.byteLength(line);
    if (bytes + size > maxRecordingBytes)
      return endEarly(`the file reached the limit of ${maxRecordingBytes / 2 ** 20} MB`);
    try {
      append(line);
      bytes += size;
    } catch (error) {
      endEarly(messageOf(error));
    }
  };
  const endEarly = (reason: string): void => {
    const text = `Recording stopped (the cluster keeps running): ${reason}`;
    end(serializeEvents([{ atMs: feed.nowMs(), text }]));
    feed.emit({ text });
    pendingNotice = `${plainText(text)}\n`;
    // In raw mode the terminal view owns the screen, so the message waits until the recording is disposed.
    if (!process.stdin.isRaw) printNotice();
  };
  const end = (last: string): void => {
    feed.listeners.delete(read);
    try {
      // Remove any partial line left by a full disk.
      if (last !== '' && send === undefined) truncateSync(file, bytes);
      append(last + pageEnd);
    } catch {
      // The recording is playable without its closing lines.
    }
  };
  const printNotice = (): void => {
    if (pendingNotice !== '') process.stdout.write(pendingNotice);
    pendingNotice = '';
  };
  if (send === undefined) writeFileSync(file, head);
  else send(head);
  feed.listeners.add(read);
  return {
    file,
    [Symbol.dispose]() {
      feed.flush();
      if (feed.listeners.has(read)) end('');
      printNotice();
    },
  };
}

const change: Shape<Partial<NodeView>> = object<Partial<NodeView>>({
  state: maybe(oneOf({ up: 0, down: 0, hung: 0 })),
  role: maybe(oneOf({ follower: 0, candidate: 0, leader: 0 })),
  term: maybe(number),
  leader: maybe(orNull(string)),
  vote: maybe(orNull(string)),
  last: maybe(number),
  committed: maybe(number),
  snapshot: maybe(number),
  timeoutMs: maybe(number),
  isVoter: maybe(boolean),
  unfit: maybe(orNull(object({ cause: string, untilMs: number }))),
  discarded: maybe(object({ firstIndex: number, lastIndex: number, atMs: number })),
});

/** The schema of a recorded event. It has no `picture`, because a recording starts with its cluster. */
const event: Shape<Omit<TimelineEvent, 'picture'>> = object<Omit<TimelineEvent, 'picture'>>({
  atMs: number,
  text: maybe(string),
  node: maybe(string),
  change: maybe(orNull(change)),
  message: maybe(
    object({
      kind: oneOf({ request: 0, granted: 0, refused: 0, entries: 0, answer: 0 }),
      from: string,
      sentMs: number,
      arrivedMs: number,
    }),
  ),
  wroteMs: maybe(number),
  heardMs: maybe(listOf(number)),
  heartbeats: maybe(number),
  answeredMs: maybe(listOf(number)),
  broken: maybe(listOf(string)),
  impaired: maybe(object({ delayed: listOf(string), lossy: listOf(string) })),
  script: maybe(string),
  wholeScript: maybe(string),
  origin: maybe(string),
  failure: maybe(string),
  election: maybe(object({ lostMs: number, readyMs: number, title: string, body: inertMarkup })),
});

const recording = object({ moments: listOf(event) });

/**
 * Reads the events of a recording, sorted by time.
 *
 * @throws {ElectorateError} `resultUnreadable` if the file is missing or is not a valid recording.
 */
export async function readRecording(file: string): Promise<TimelineEvent[]> {
  const [, story] = (await readText(file)).split('id="story">');
  if (story === undefined)
    throw unreadable(file, `${file} is not a recording made by \`electorate up --record\` or \`record()\``);
  const lines = story
    .split(/[\r\n]/u)
    .map((line) => line.trim())
    .filter((line) => line.startsWith('['));
  const moments = lines.flatMap((line) => parseJson(line, file));
  return readAs(recording, { moments }, file).moments.toSorted((a, b) => a.atMs - b.atMs);
}
