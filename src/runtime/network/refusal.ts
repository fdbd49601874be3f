/** The reasons for refusing a peer's connection. Each message includes the remedy. */
import type { Duplex } from 'node:stream';
import { isRecord } from '../../base/guards.js';
import { plainText } from '../../base/text/plain-text.js';
import type { Configuration } from '../../raft/configuration.js';
import { isOlder, type ConfigurationInForce } from '../../raft/log.js';
import { whichGroup } from '../../base/text/folder-advice.js';
import type { Hello } from './hello.js';

export interface Refusal {
  readonly reason:
    /**
     * The certificate is missing, expired or signed by an unknown CA, the peer does not know the user's secret, or
     * the request comes from a web page.
     */
    | 'untrusted'
    /** The certificate belongs to another node or group. */
    | 'otherName'
    | 'otherGroup'
    | 'notAMember'
    /** The member's store differs from the one in the configuration. */
    | 'otherStore'
    /** The peer's store has a lower incarnation or term than it had before. */
    | 'oldCopy'
    /** A recovery of the group excluded the peer's store. */
    | 'oldGeneration'
    | 'otherVersion'
    /** The peer's handshake or frame is malformed. */
    | 'malformed'
    /** The refusing node is not running at the moment. */
    | 'notUp';
  readonly detail: string;
}

/** A connection attempt has reached a server, and one of the two has refused the other. */
export class RefusedError extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.detail);
    this.refusal = refusal;
  }
}

/** Sends a refusal as an HTTP response, and then destroys the socket, so that the client cannot hold it open. */
export function writeRefusal(socket: Duplex, refusal: Refusal): void {
  const body = JSON.stringify(refusal);
  const fields = ['content-type: application/json', `content-length: ${Buffer.byteLength(body)}`];
  const response = ['HTTP/1.1 403 Forbidden', ...fields, 'connection: close', '', body].join('\r\n');
  socket.end(response, () => socket.destroy());
}

/** Parses the body of a response. Returns null if it is not a refusal. */
export function parseRefusal(body: string): Refusal | null {
  try {
    const value: unknown = JSON.parse(body);
    if (!isRecord(value) || typeof value['reason'] !== 'string' || typeof value['detail'] !== 'string')
      return null;
    // A newer version may send a reason that this one does not know.
    return { reason: value['reason'] as Refusal['reason'], detail: plainText(value['detail']) };
  } catch {
    return null;
  }
}

/** The node id (CN) and group (O) in a certificate. */
export interface CertifiedName {
  readonly id: string;
  readonly group: string;
}

/** Explains why a certificate for the right host may be refused. */
export const byHostRule =
  'A replica accepts a certificate by its host only if its own certificate covers its own host';

/** Describes a certificate by its names. Issuers such as cert-manager leave both empty by default. */
export function describeCertificate({ id, group }: CertifiedName): string {
  if (id === '' && group === '') return 'a certificate without an id (CN) or a group (O)';
  if (id === '') return `a certificate of group ${group} without an id (CN)`;
  return group === ''
    ? `a certificate of ${id} without a group (O)`
    : `the certificate of ${id} of group ${group}`;
}

/**
 * Returns a sentence to append to an error if the alternative names include a wildcard such as `*.billing`,
 * which looks right but which OpenSSL never matches. Otherwise returns an empty string.
 */
export function wildcardHint(altNames: string | undefined): string {
  const wildcard = /DNS:(\*\.[\w-]+)(?:,|$)/u.exec(altNames ?? '')?.[1];
  if (wildcard === undefined) return '';
  return `. The wildcard ${wildcard} covers no host, because it needs at least two labels after the \`*\`: list each host in the certificate`;
}

/**
 * Checks a peer's hello against the certificate, the group and the membership. Returns null if the peer is
 * accepted.
 *
 * @param certified Null without TLS, in which case the peer has proved that it knows the user's secret.
 */
export function refuse(
  hello: Hello,
  self: Pick<Hello, 'group' | 'id'>,
  { position, configuration }: ConfigurationInForce,
  certified: CertifiedName | null,
): Refusal | null {
  const { id, group } = hello;
  if (certified !== null && (certified.id !== id || certified.group !== group)) {
    return {
      reason: 'otherName',
      detail: `${id} of group ${group} presented ${describeCertificate(certified)}: give ${id} its own (\`electorate certificates\`), or list it in the peer's \`members\` under a host name in that certificate. ${byHostRule}`,
    };
  }
  if (group !== self.group) {
    // Do not reveal the local group name. A cluster's random name is enough to talk to its nodes.
    const detail = `${id} belongs to group ${group}, but ${self.id} belongs to a different group: correct \`group\` or the address`;
    return { reason: 'otherGroup', detail };
  }
  if (id === self.id) {
    return {
      reason: 'notAMember',
      detail: `Two replicas have the id ${id}: give each replica a unique \`id\``,
    };
  }
  // Accept the peer if this node does not know the membership yet, or if the peer knows a newer one.
  if (configuration.voters.length === 0 || isOlder(position, hello.configured)) return null;
  // A peer with a log may hold the only data, and this node may be the one with the wrong folder.
  const hasLog = hello.configured.index > 0;
  if (!isMember(configuration, id)) {
    return {
      reason: 'notAMember',
      detail: hasLog
        ? `${id} is not a member of ${group} as ${self.id} knows it. If ${id} was removed, stop it or add it with \`changeMembers\`. Otherwise two groups have this name. ${whichGroup}`
        : `${id} is not a member of ${group}: add it with \`changeMembers\``,
    };
  }
  const store = configuration.places?.[id]?.store;
  if (store === undefined || store === hello.store) return null;
  if (hasLog) {
    return {
      reason: 'otherStore',
      detail:
        `${self.id} expects ${id} to have another store (data folder). If ${id} was replaced, stop the old process. ` +
        `If one of them has the wrong volume, bring back its \`dataDir\`. Otherwise two groups have this name. ${whichGroup}`,
    };
  }
  return {
    reason: 'otherStore',
    detail:
      `${id} connected with another store (data folder) than group ${group} expects. Without its saved votes and log it could undo committed entries: ` +
      `remove it with \`changeMembers\`, then add it again, or bring back its \`dataDir\`. If no majority is left, see \`electorate recover\``,
  };
}

function isMember({ voters, oldVoters, learners }: Configuration, id: string): boolean {
  return [...voters, ...(oldVoters ?? []), ...learners].some((member) => member === id);
}
