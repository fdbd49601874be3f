/** Writes the page of `record(cluster)`. It is loaded on demand, because it needs the code of the HTML reports. */
import { writeFile } from 'node:fs/promises';
import { unwritable } from '../../lab/result/files/shape.js';
import type { ClusterTimeline, TimelineEvent } from './browser/timeline.js';
import type { LogLine } from './condensed-log.js';
import { lineEvent } from './feed.js';
import { livePage, serializeEvents } from './page.js';
import { pageEnd } from './recording.js';

/**
 * Writes to `path`. An error names `file`, which is that path as the user gave it.
 * @param since Converts a time on the cluster's clock to one on the timeline.
 */
export async function savePage(
  { file, path }: Readonly<Record<'file' | 'path', string | URL>>,
  { first, firstMs, events }: ClusterTimeline,
  lines: readonly LogLine[],
  since: (atMs: number) => number,
  heading: Pick<TimelineEvent, 'origin' | 'failure'>,
): Promise<void> {
  const story: TimelineEvent[] = [
    { atMs: firstMs, ...heading },
    // The state that the evicted events had built up.
    { atMs: firstMs, broken: first.broken, ...(first.impaired && { impaired: first.impaired }) },
    ...Object.entries(first.nodes).map(([node, change]) => ({ atMs: firstMs, node, change })),
    ...events,
    ...lines.map((line) => lineEvent(line, since)).filter(({ atMs }) => atMs >= firstMs),
  ].toSorted((a, b) => a.atMs - b.atMs);
  await writeFile(path, `${await livePage()}\n${serializeEvents(story)}${pageEnd}`).catch(
    (error: unknown) => {
      throw unwritable(String(file), error);
    },
  );
}
