/** Checks that the name of a group fits into the HTTP header in which replicas introduce themselves. */
import { warn } from '../base/warn.js';
import { refuseOption } from '../base/options/option-table.js';

/** The size of the rest of a handshake, in bytes. It depends on the id, the address and the state of the replica. */
const otherBytes = { min: 500, max: 2_000 };

/**
 * Refuses a name with which no peer can connect. A name that may work, as it does without peers, causes a warning.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function checkGroupName(group: string, hasPeers: boolean): void {
  const bytes = encodeURIComponent(JSON.stringify(group).slice(1, -1)).length;
  // An ordinary name is not worth loading `node:http`.
  if (bytes <= otherBytes.max) return;
  const { maxHeaderSize } = process.getBuiltinModule('node:http');
  const safeBytes = maxHeaderSize - otherBytes.max;
  const rule = `to be at most ${safeBytes} bytes when URL-encoded, so that peers can connect`;
  if (hasPeers && bytes > maxHeaderSize - otherBytes.min) refuseOption('group', group, rule);
  if (bytes > safeBytes) warn(`Expected \`group\` ${rule}, got ${bytes} bytes`);
}
