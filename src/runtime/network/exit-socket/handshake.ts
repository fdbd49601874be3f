/**
 * An exit socket is a silent connection that a replica ends in order only once its service can no longer act.
 * The kernel does so when the process dies, which lets the peer at the other end skip the election timeout.
 * The watching peer requests the socket (`watcher.ts`), and the watched replica's service thread opens it and
 * holds it (`holder.ts`). "Exit sockets" in docs/internals/protocol.md has the rules.
 */
import { readFileSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { hostname } from 'node:os';
import { isRecord } from '../../../base/guards.js';
import { endpointsOf } from '../addresses/endpoints.js';

/** `local` is a Unix socket or a named pipe. `tcp` is a TLS connection to the watcher's peer port. */
export type ExitSocketKind = 'local' | 'tcp';

/** The part of a replica's hello that says which exit sockets it supports. */
export interface ExitSocketSupport {
  /** Equal for processes that can reach each other's local sockets. */
  readonly machine: string;
  readonly tcp: boolean;
}

/** A watcher's request for one exit socket. It is sent over a peer connection. */
export interface ExitSocketRequest {
  /** The random id of the incarnation to watch. Any other incarnation ignores the request. */
  readonly life: string;
  /** The first thing that the holder sends. It tells the watcher whose socket this is. */
  readonly secret: string;
  /** The random name of the watcher's local socket, or null for TCP. */
  readonly name: string | null;
}

/** The path of the HTTP upgrade request that opens a TCP exit socket. */
export const exitSocketPath = '/exit';

/** The header of that request that carries the greeting. */
export const greetingHeader = 'electorate-exit';

/** TCP keepalive probes stop a firewall from forgetting the silent connection, and find a failed machine. */
export const keepAliveMs = 30_000;

/**
 * Identifies the kernel and network namespace on Linux, and the host and user elsewhere. After a wrong match,
 * the local socket merely fails to connect.
 */
export function machineId(): string {
  const user = `${hostname()} ${process.getuid?.() ?? ''}`;
  if (process.platform !== 'linux') return user;
  try {
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${readlinkSync('/proc/self/ns/net')}`;
  } catch {
    // A sandbox may hide these files, as systemd's `ProcSubset=pid` does.
    return hostname();
  }
}

/** Returns the address of a local socket, and the folder that it needs on a system where it is a file. */
export function localAddress(name: string): { readonly path: string; readonly folder: string | null } {
  if (process.platform === 'win32') return { path: `\\\\.\\pipe\\electorate-${name}`, folder: null };
  // An abstract socket has no file. Some versions of Node.js pad its name to 108 bytes, and a peer of the previous
  // release may run on one, so only a name of that length means the same to all.
  if (process.platform === 'linux') return { path: `\0electorate-${name}`.padEnd(108, '-'), folder: null };
  // `os.tmpdir()` may differ between the two processes, and may be too long for a socket's path.
  const folder = `/tmp/electorate-${name}`;
  return { path: `${folder}/socket`, folder };
}

/**
 * Returns the greeting of a TCP exit socket, as one end sees the connection. The two ends get the same text
 * only if no proxy or address translation lies between them.
 */
export function tcpGreeting(secret: string, socket: Socket, end: 'holder' | 'watcher'): string {
  return [secret, ...endpointsOf(socket, end === 'holder' ? 'client' : 'server')].join(' ');
}

export function isExitSocketSupport(value: unknown): value is ExitSocketSupport {
  return isRecord(value) && typeof value['machine'] === 'string' && typeof value['tcp'] === 'boolean';
}

/** The name becomes part of a path and the secret part of a header, so both must be UUIDs. */
export function isExitSocketRequest(value: unknown): value is ExitSocketRequest {
  return (
    isRecord(value) &&
    typeof value['life'] === 'string' &&
    isUuid(value['secret']) &&
    (value['name'] === null || isUuid(value['name']))
  );
}

function isUuid(value: unknown): boolean {
  return typeof value === 'string' && /^[\da-f-]{36}$/u.test(value);
}
