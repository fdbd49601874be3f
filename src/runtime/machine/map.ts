/**
 * A ready-made replicated key-value map, which also serves as an example of a state machine.
 *
 * ```ts
 * import { Cluster } from 'electorate';
 * import type ReplicatedMap from 'electorate/map';
 *
 * const cluster = await Cluster.start<ReplicatedMap<string>>({ stateMachine: import.meta.resolve('electorate/map') });
 * await cluster.propose({ set: 'color', to: 'red' }); // → { index, term, result: true }
 * await cluster.propose({ set: 'color', to: 'blue', if: 'green' }); // → result: false, because the value is red
 * await cluster.read({ get: 'color' }); // → { color: 'red' }
 * ```
 */
import { isDeepStrictEqual } from 'node:util';
import type { JsonValue } from '../../base/json-value.js';
import { checkNames, refuseOption } from '../../base/options/option-table.js';
import type { StateMachine } from './state-machine.js';

/**
 * Sets the key `set` to the value `to`, or removes the key `delete`. With `if`, the command is a
 * compare-and-set that applies only if the key has that value. `if: null` matches a missing key, and
 * `if: undefined` is refused.
 */
type MapCommand<Value> =
  | { readonly set: string; readonly to: Value; readonly if?: Value | null }
  | { readonly delete: string; readonly if?: Value | null };

/** Reads the single key `get`, or all keys that start with the prefix `list`. */
type MapQuery = { readonly get: string } | { readonly list: string };

/**
 * A replicated key-value map with string keys and JSON values. Pass `import.meta.resolve('electorate/map')`
 * as the `stateMachine` option, then write with `propose` and query with `read`.
 *
 * @example
 * ```js
 * await cluster.propose({ set: 'color', to: 'red' });
 * await cluster.propose({ delete: 'color', if: 'blue' }); // → result: false
 * await cluster.read({ list: 'col' }); // → { color: 'red' }
 * ```
 */
export default class ReplicatedMap<Value = JsonValue> implements StateMachine<
  MapCommand<Value>,
  boolean,
  MapQuery,
  Readonly<Record<string, Value>>
> {
  readonly #values = new Map<string, Value>();

  /**
   * Applies `{ set, to }` or `{ delete }`. Returns false, and changes nothing, if the command has an `if`
   * that differs from the key's current value. Otherwise it returns true, even for a `delete` of a missing key.
   *
   * @throws {ElectorateError} if the command has any other shape.
   */
  apply(command: MapCommand<Value>): boolean {
    checkCommand(command);
    const key = 'set' in command ? command.set : command.delete;
    if ('if' in command && !isDeepStrictEqual(this.#values.get(key) ?? null, command.if)) return false;
    if ('set' in command) this.#values.set(key, command.to);
    else this.#values.delete(key);
    return true;
  }

  /**
   * Returns an object with the entries that match `{ get: key }` or `{ list: prefix }`. The object is empty
   * if none match.
   *
   * @throws {ElectorateError} if the query has any other shape.
   */
  query(query: MapQuery): Readonly<Record<string, Value>> {
    checkQuery(query);
    if ('list' in query) {
      return Object.fromEntries([...this.#values].filter(([key]) => key.startsWith(query.list)));
    }
    const value = this.#values.get(query.get);
    return value === undefined ? {} : { [query.get]: value };
  }

  /**
   * Serializes the whole map. It returns bytes, because a JSON snapshot is limited in its number of elements.
   */
  snapshot(): Uint8Array {
    return new TextEncoder().encode(JSON.stringify([...this.#values]));
  }

  /** Replaces the whole map with the content of a snapshot that `snapshot()` returned. */
  restore(snapshot: JsonValue | Uint8Array): void {
    const entries = JSON.parse(new TextDecoder().decode(snapshot as Uint8Array)) as [string, Value][];
    this.#values.clear();
    for (const [key, value] of entries) this.#values.set(key, value);
  }
}

/**
 * Validates a command at run time, because JavaScript callers have no type checks. An invalid command is
 * rejected and changes nothing.
 */
function checkCommand(command: unknown): void {
  const { set, to, delete: deleted } = checkNames('command', command, ['set', 'to', 'delete', 'if']);
  const sets = typeof set === 'string' && to !== undefined && deleted === undefined;
  const deletes = typeof deleted === 'string' && set === undefined && to === undefined;
  if (!sets && !deletes) refuseOption('command', command, 'to be { set: KEY, to: VALUE } or { delete: KEY }');
}

function checkQuery(query: unknown): void {
  const texts = Object.values(checkNames('query', query, ['get', 'list']));
  const fits = texts.length === 1 && typeof texts[0] === 'string';
  if (!fits) refuseOption('query', query, 'to be { get: KEY } or { list: PREFIX }');
}
