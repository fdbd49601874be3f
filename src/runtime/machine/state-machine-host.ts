/**
 * Hosts a state machine instance and the client sessions: applies entries, runs queries, and takes and
 * restores snapshots.
 */
import { types } from 'node:util';
import type { JsonValue } from '../../base/json-value.js';
import { snapshotToJson } from '../../base/options/json.js';
import type { Entry } from '../../raft/log.js';
import type { CurrentCall } from './call-watch.js';
import { lengthOf } from './large-result.js';
import { describe, writeResult, writeThrown } from './results.js';
import { Sessions } from './sessions.js';
import type { Halt, MachineResult, NoSnapshot, StateMachine } from './state-machine.js';

type AnyMachine = StateMachine<unknown, unknown, unknown, unknown, unknown>;

/**
 * The caller must wait for each call before it makes the next. Without a state machine that is not needed,
 * because every call has then finished its work when it returns.
 */
export class StateMachineHost {
  readonly #machine: AnyMachine | null;
  readonly #currentCall: CurrentCall | undefined;
  #sessions = new Sessions();
  /**
   * Set when the state machine halts. The state and sessions are not used after that, and a restart begins
   * from the last snapshot.
   */
  #halt: Halt | null = null;

  /**
   * @param machine the user's state machine, or null if commands are only stored in the log
   * @param currentCall records the start of each call of the state machine
   */
  constructor(machine: AnyMachine | null, currentCall?: CurrentCall) {
    this.#machine = machine;
    this.#currentCall = currentCall;
  }

  /** @param convert replaces each result before the next entry is applied, so that a batch need not keep them all */
  async apply<T = never>(
    entries: readonly Entry[],
    convert?: (result: MachineResult, index: number) => MachineResult | T,
  ): Promise<(MachineResult | T | Halt)[]> {
    const results: (MachineResult | T | Halt)[] = [];
    for (const entry of entries) {
      const pending = this.#halt === null ? this.#applyEntry(entry) : null;
      // Await only a promise, so that a synchronous state machine does not pay for one with every command.
      const result = pending instanceof Promise ? await pending : pending;
      results.push(this.#halt ?? (convert === undefined ? result : convert(result, entry.index)));
    }
    return results;
  }

  /** Runs queries until their results have `maxLength` characters, and leaves the others out. */
  async query(queries: readonly string[], maxLength: number = Infinity): Promise<(MachineResult | Halt)[]> {
    const results: (MachineResult | Halt)[] = [];
    let length = 0;
    for (const json of queries) {
      if (length >= maxLength) break;
      this.#currentCall?.set('query', results.length);
      const pending = this.#halt ?? this.#invoke(runQuery, json, writeThrown);
      const result = pending instanceof Promise ? await pending : pending;
      results.push(result);
      length += lengthOf(result);
    }
    return results;
  }

  async snapshot(): Promise<Uint8Array[] | NoSnapshot> {
    if (this.#halt !== null) return [];
    this.#currentCall?.set('snapshot');
    try {
      const state = this.#machine?.snapshot();
      return this.#write((isThenable(state) ? await state : state) ?? null);
    } catch (error) {
      return { failed: describe(error) };
    }
  }

  /**
   * Restores the state machine and the sessions from a snapshot.
   * @throws if the snapshot was taken with a state machine and none is configured, or the reverse, because
   * state would be lost
   */
  async restore(parts: readonly Uint8Array[]): Promise<Halt | undefined> {
    // Stay halted: the leader's snapshot includes the effect of the unknown command, which this older class
    // might drop.
    if (this.#halt !== null) return this.#halt;
    this.#currentCall?.set('restore');
    const header = copyOf(parts, 0, headerBytes);
    if (this.#machine === null && header[0] !== noKind)
      throw new Error(
        'The snapshot was taken with a state machine, but the `stateMachine` option is not set',
      );
    if (this.#machine !== null && header[0] === noKind)
      throw new Error(
        'The snapshot was taken without a state machine, so the commands before it were discarded and cannot be applied',
      );
    const sessionsEnd = headerBytes + new DataView(header.buffer).getUint32(1);
    const state = copyOf(parts, sessionsEnd, Infinity);
    this.#sessions = new Sessions(parse(copyOf(parts, headerBytes, sessionsEnd)));
    try {
      await this.#machine?.restore(header[0] === bytesKind ? state : parse(state));
    } catch (error) {
      this.#halt = haltOf(error);
      if (this.#halt === null) throw error;
    }
    return this.#halt ?? undefined;
  }

  #applyEntry({ index, payload }: Entry): MachineResult | Promise<MachineResult> {
    if (payload.type === 'session') this.#sessions.open(index, payload.limit);
    if (payload.type !== 'command') return null;
    const { json, ticket } = payload;
    this.#currentCall?.set('apply');
    const apply =
      this.#machine === null ? noResult : () => this.#invoke(runCommand, json, this.#commandFailed);
    return ticket === undefined ? apply() : this.#sessions.applyOnce(ticket, apply);
  }

  readonly #commandFailed = (error: unknown): MachineResult => {
    this.#halt = haltOf(error);
    return writeThrown(error);
  };

  /**
   * Calls the state machine and captures its result. A thrown error is only the result of that call: every
   * node gets the same error and continues.
   */
  #invoke(
    call: (machine: AnyMachine, json: string) => unknown,
    json: string,
    failed: (error: unknown) => MachineResult,
  ): MachineResult | Promise<MachineResult> {
    if (this.#machine === null) return null;
    try {
      const result = call(this.#machine, json);
      return isThenable(result) ? Promise.resolve(result).then(writeResult, failed) : writeResult(result);
    } catch (error) {
      return failed(error);
    }
  }

  #write(state: unknown): Uint8Array[] {
    const encoder = new TextEncoder();
    const isBytes = types.isUint8Array(state);
    const kind = isBytes ? bytesKind : jsonKind;
    const sessions = encoder.encode(JSON.stringify(this.#sessions.write()));
    const header = new DataView(new ArrayBuffer(headerBytes));
    header.setUint8(0, this.#machine === null ? noKind : kind);
    header.setUint32(1, sessions.length);
    return [
      new Uint8Array(header.buffer),
      sessions,
      // Copy the bytes, even from a `Buffer`, because the parts are transferred to another thread.
      isBytes ? new Uint8Array(state) : encoder.encode(snapshotToJson(state)),
    ];
  }
}

function noResult(): null {
  return null;
}

function runCommand(machine: AnyMachine, json: string): unknown {
  return machine.apply(JSON.parse(json));
}

function runQuery(machine: AnyMachine, json: string): unknown {
  if (machine.query === undefined) throw new Error('Cannot read: the state machine has no `query` method');
  return machine.query(JSON.parse(json));
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
}

/**
 * A snapshot starts with the state's encoding (1 byte) and the length of the sessions (4 bytes). The sessions
 * and then the state follow.
 */
const headerBytes = 5;
const jsonKind = 0;
const bytesKind = 1;
/** Marks a snapshot that was taken without a state machine. */
const noKind = 2;

/** Tells from the first byte of a snapshot's data in which form it holds the state of a state machine. */
export function stateFormOf(firstByte: number | undefined): 'none' | 'json' | 'bytes' {
  if (firstByte === noKind) return 'none';
  return firstByte === bytesKind ? 'bytes' : 'json';
}

function haltOf(error: unknown): Halt | null {
  const isUnknown =
    typeof error === 'object' && error !== null && 'code' in error && error.code === 'unknownCommand';
  return isUnknown ? { unknown: describe(error) } : null;
}

function parse(text: Uint8Array): JsonValue {
  return JSON.parse(new TextDecoder().decode(text)) as JsonValue;
}

/** Copies a range of the concatenated parts into a buffer of its own, which a state machine may read as a whole. */
function copyOf(parts: readonly Uint8Array[], from: number, to: number): Uint8Array {
  const bytes = parts.reduce((sum, { length }) => sum + length, 0);
  const copy = new Uint8Array(Math.min(to, bytes) - from);
  let at = 0;
  for (const part of parts) {
    if (at < to && at + part.length > from)
      copy.set(part.subarray(Math.max(0, from - at), to - at), Math.max(0, at - from));
    at += part.length;
  }
  return copy;
}
