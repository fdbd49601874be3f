/** Names the hosts of a stored result that lacked a rule that the measured cluster had on. This is no finding. */
import { listed } from '../../base/text/format.js';
import type { CellResult } from '../../lab/result/format/result.js';

export function describeOlderHosts(cells: readonly CellResult[]): string[] {
  const hosts = [...new Set(cells.flatMap(({ hostsWithoutBackdating }) => hostsWithoutBackdating ?? []))];
  if (hosts.length === 0) return [];
  return [
    `The nodes on ${listed(hosts)} ran without the rule \`backdateHeartbeats\`, which their release lacked.`,
  ];
}
