/**
 * The state machine of simulated nodes: registers that clients write, client sessions, and a digest of all
 * applied entries. Two nodes that apply the same entries in the same order have equal machines.
 */
import type { JsonValue } from '../../base/json-value.js';
import { Sessions } from '../../runtime/machine/sessions.js';
import type { MachineResult } from '../../runtime/machine/state-machine.js';
import type { Entry } from '../../raft/log.js';

export interface Machine {
  /** The index of the last applied entry. */
  readonly index: number;
  readonly digest: number;
  readonly registers: ReadonlyMap<number, number>;
  /**
   * The sessions are mutable and shared with earlier `Machine` values, so only the newest value may apply
   * further entries.
   */
  readonly sessions: Sessions;
  /**
   * The result of the last entry. A write returns the index at which it was applied, negated if its `if`
   * condition failed.
   */
  readonly lastResult: MachineResult;
}

export function newMachine(): Machine {
  return { index: 0, digest: 0, registers: new Map(), sessions: new Sessions(), lastResult: null };
}

/** A client command that writes a register. */
export interface Write {
  readonly write: number;
  readonly value: number;
  /** If set, the write applies only if the register has this value. Null matches an unwritten register. */
  readonly if?: number | null | undefined;
}

export function applyEntry({ digest, registers, sessions }: Machine, entry: Entry): Machine {
  const { index, payload } = entry;
  const { hash, write } = effectOf(entry);
  let written = registers;
  const apply = (): MachineResult => {
    if (write?.if !== undefined && write.if !== (registers.get(write.write) ?? null)) return String(-index);
    if (write !== null) written = new Map(registers).set(write.write, write.value);
    return String(index);
  };
  let lastResult: MachineResult = null;
  if (payload.type === 'session') sessions.open(index, payload.limit);
  else if (payload.type === 'command')
    lastResult = payload.ticket === undefined ? apply() : sessions.applyOnce(payload.ticket, apply);
  const result = typeof lastResult === 'string' ? Number(lastResult) : 0;
  return {
    index,
    digest: Math.imul(digest ^ hash ^ result, 0x0100_0193),
    registers: written,
    sessions,
    lastResult,
  };
}

export function encodeMachine({ index, digest, registers, sessions }: Machine): Uint8Array {
  return new TextEncoder().encode(JSON.stringify([index, digest, sessions.write(), ...registers]));
}

export function decodeMachine(bytes: Uint8Array): Machine {
  const [index, digest, sessions, ...registers] = JSON.parse(new TextDecoder().decode(bytes)) as [
    number,
    number,
    JsonValue,
    ...(readonly [number, number])[],
  ];
  return { index, digest, registers: new Map(registers), sessions: new Sessions(sessions), lastResult: null };
}

/** Caches parsed commands. All nodes of a world share entry objects, so each command is parsed once. */
const effects = new WeakMap<Entry, { readonly hash: number; readonly write: Write | null }>();

function effectOf(entry: Entry): { readonly hash: number; readonly write: Write | null } {
  const known = effects.get(entry);
  if (known !== undefined) return known;
  const { index, term, payload } = entry;
  const text = payload.type === 'command' ? payload.json : '';
  let hash = Math.imul(index, 0x85eb_ca6b) ^ term;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  const write = text.startsWith('{"write"') ? (JSON.parse(text) as Write) : null;
  const effect = { hash, write };
  if (text !== '') effects.set(entry, effect);
  return effect;
}
