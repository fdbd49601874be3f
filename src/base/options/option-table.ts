/**
 * Declarative option tables. One entry defines an option's TypeScript type, validation, default, flag and
 * `--help` line. The doc comment above the entry appears in editors and in the reference.
 *
 * ```ts
 * const table = {
 *   heartbeatMs: { type: 'number', min: 1, default: 30, about: 'heartbeat interval' },
 *   store: { type: 'choice', of: ['disk', 'memory'], default: 'disk', about: 'where the log is kept' },
 * } as const;
 * export type Options = OptionsOf<typeof table>; // { heartbeatMs?: number; store?: 'disk' | 'memory' }
 * const options = resolveOptions(table, given); // { heartbeatMs: number; store: 'disk' | 'memory' }
 * ```
 */
import { inspect, types } from 'node:util';
import { ElectorateError } from '../errors.js';
import { maxDurationMs } from '../limits.js';
import { standardRules } from '../../raft/options.js';
import { briefText } from '../text/plain-text.js';
import { withoutContent, withoutKeys } from '../text/secrets.js';

/** The definition of one option. */
export type OptionSpec = ValueSpec & {
  /** A one-line description for `--help` and the option tables of the reference. */
  readonly about: string;
  /**
   * The command-line flag with its placeholder, such as `--heartbeat <ms>`. An option without one is for
   * scripts only.
   */
  readonly flag?: string;
  /** A description of the default, for options whose `default` is missing or depends on other options. */
  readonly defaultText?: string;
  /** How a report's setup line shows a cluster option that is off its default, such as `stall grace %s ms`. */
  readonly setupText?: string;
};

/**
 * The values that an option accepts. An omitted option resolves to `default`; without a `default`, the caller
 * of {@link resolveOptions} fills it in. An option whose default is null also accepts null.
 */
type ValueSpec =
  | {
      /**
       * A finite number. If it has a lower bound, its upper bound is `max`, or else the longest delay of a
       * timer.
       */
      readonly type: 'number';
      readonly min?: number;
      /** An exclusive lower bound, used instead of `min`. */
      readonly above?: number;
      readonly max?: number;
      /** A keyword that is accepted instead of a number, such as `'adaptive'`. */
      readonly or?: string;
      readonly default?: number | null;
    }
  | {
      /** An integer. */
      readonly type: 'count';
      readonly min: number;
      readonly max?: number;
      readonly default?: number | null;
    }
  /** A boolean. Its flag takes no value (`--keep`), or `on` or `off` (`--exit-notice <on|off>`). */
  | { readonly type: 'switch'; readonly default?: boolean }
  | { readonly type: 'choice'; readonly of: readonly string[]; readonly default?: string | null }
  | { readonly type: 'path' | 'text'; readonly default?: string | null }
  /** A list of strings, comma-separated on the command line. */
  | { readonly type: 'list'; readonly of?: readonly string[]; readonly default?: readonly string[] | null }
  /** A nested object of options. With `canBeOff`, it also accepts `false`, which resolves to null. */
  | { readonly type: 'group'; readonly of: OptionTable; readonly canBeOff?: true }
  /**
   * A value that the caller validates. The type of `default` is the option's type, as in `5 as number |
   * readonly string[]`.
   */
  | { readonly type: 'custom'; readonly default: unknown };

type PlainSpec = Exclude<ValueSpec, { type: 'group' }>;

export type OptionTable = { readonly [name: string]: OptionSpec };

/** The type of the options object that a script passes for table `T`. */
export type OptionsOf<T> = { readonly [K in keyof T]?: Given<T[K]> | undefined };

/**
 * The options of table `T` after validation, with defaults filled in. An option without a default stays
 * optional.
 */
export type ResolvedOptions<T> = {
  readonly [K in keyof T as T[K] extends Filled ? K : never]: Resolved<T[K]>;
} & { readonly [K in keyof T as T[K] extends Filled ? never : K]?: Resolved<T[K]> };

type Filled = { readonly default: unknown } | { readonly type: 'group' };
type Given<S> = S extends { readonly type: 'group'; readonly of: infer T }
  ? OptionsOf<T> | (S extends { readonly canBeOff: true } ? false : never)
  : Plain<S>;
type Resolved<S> = S extends { readonly type: 'group'; readonly of: infer T }
  ? ResolvedOptions<T> | (S extends { readonly canBeOff: true } ? null : never)
  : Plain<S>;
type Plain<S> =
  | (S extends { readonly default: null } ? null : never)
  | (S extends { readonly type: 'number' | 'count' }
      ? number | (S extends { readonly or: infer W } ? W : never)
      : S extends { readonly type: 'switch' }
        ? boolean
        : S extends { readonly type: 'choice'; readonly of: readonly (infer W)[] }
          ? W
          : S extends { readonly type: 'path' | 'text' }
            ? string
            : S extends { readonly type: 'list' }
              ? readonly (S extends { readonly of: readonly (infer W)[] } ? W : string)[]
              : S extends { readonly type: 'custom'; readonly default: infer D }
                ? D
                : never);

/**
 * Validates each option on its own and fills in the defaults. The caller checks rules that involve several
 * options.
 *
 * @param path The name of the enclosing group, such as `mailbox`; empty at the top level.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveOptions<T extends OptionTable>(
  table: T,
  given: unknown,
  path = '',
): ResolvedOptions<T> {
  const options = new Map(Object.entries(checkNames(path, given, Object.keys(table))));
  const resolved = Object.entries(table)
    .map(([name, spec]) => [name, resolveOption(within(path, name), spec, options.get(name))] as const)
    .filter(([, value]) => value !== undefined);
  return Object.fromEntries(resolved) as ResolvedOptions<T>;
}

/**
 * Checks that `given` is an object with only known keys. For an unknown key, the error suggests the closest
 * known one. Returns a copy with the {@link givenEntries}.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function checkNames(path: string, given: unknown, known: readonly string[]): Record<string, unknown> {
  const option = path === '' ? 'options' : path;
  // These have no keys, so they would pass for the defaults.
  if (types.isPromise(given) || types.isMap(given) || types.isSet(given))
    refuseOption(option, withoutContent(given), 'to be an object');
  const isObject = typeof given === 'object' && given !== null && !Array.isArray(given);
  if (!isObject) refuseOption(option, given, 'to be an object');
  const entries = givenEntries(given);
  for (const [name, value] of entries) {
    if (!known.includes(name)) refuseName(within(path, name), name, value, known);
  }
  return Object.fromEntries(entries);
}

/** Returns the options that a caller has set. One that is `undefined` counts as absent, whatever its name. */
export function givenEntries(options: object): [name: string, value: unknown][] {
  return Object.entries(options).filter(([, value]) => value !== undefined);
}

/**
 * Validates a required value, such as a method argument: `checkValue('forMs', { type: 'number', above: 0 },
 * 5)`.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function checkValue<const S extends PlainSpec>(option: string, spec: S, value: unknown): Plain<S> {
  const rule = brokenRule(spec, value);
  return rule === null ? (value as Plain<S>) : refuseOption(option, value, rule);
}

/** One option of a flattened table, for help, docs and error messages. */
export interface OptionLine {
  /** The option's dotted path, such as `adaptiveTimeout.minMs`. */
  readonly option: string;
  readonly spec: OptionSpec;
  /** The default, as text. */
  readonly defaultText: string;
}

/**
 * Flattens a table in order, with each group followed by its members.
 * @param fallbackText The default to show for an option that states none. Group members inherit the group's.
 */
export function optionLines(table: OptionTable, path = '', fallbackText = 'none'): OptionLine[] {
  return Object.entries(table).flatMap(([name, spec]) => {
    const option = within(path, name);
    const parts = spec.type === 'group' ? optionLines(spec.of, option, spec.defaultText) : [];
    return [{ option, spec, defaultText: spec.defaultText ?? defaultTextOf(spec) ?? fallbackText }, ...parts];
  });
}

/** @throws {ElectorateError} `invalidOption` unless the rule holds. */
export function checkOption(option: string, value: unknown, holds: boolean, rule: string): void {
  if (!holds) refuseOption(option, value, rule);
}

/**
 * Throws the standard error for an invalid option or argument.
 *
 * @throws {ElectorateError} `invalidOption`, always, such as ``Expected `nodes` to be at least 1, got 0``.
 */
export function refuseOption(option: string, value: unknown, broken: string): never {
  // A key can end up in any option, and in a rule that quotes it.
  const shown = withoutKeys(shownValue(value));
  const rule = withoutKeys(broken);
  throw new ElectorateError(
    'invalidOption',
    `Expected \`${briefText(option, 200)}\` ${briefText(rule, 2_000)}, got ${briefText(shown)}`,
    {
      details: { option, rule, value: shown },
    },
  );
}

/**
 * Returns the message and the details of the error for an option that does not exist. The content of its value
 * is left out, because a misspelled `tls` holds a private key.
 *
 * @param hint Advice in parentheses after a space, or the empty string.
 */
export function unknownOption(
  option: string,
  value: unknown,
  hint: string,
): { message: string; details: { option: string; rule: string; value: string } } {
  return {
    message: `There is no option \`${briefText(option, 200)}\`${hint}`,
    details: { option, rule: `to be the name of an option${hint}`, value: shownValue(withoutContent(value)) },
  };
}

function shownValue(value: unknown): string {
  const text = inspect(value, { depth: 2, breakLength: Number.POSITIVE_INFINITY });
  // `inspect` prints a date without its type, so it would look like a valid string.
  return types.isDate(value) ? `the Date ${text}` : text;
}

function resolveOption(option: string, spec: ValueSpec, value: unknown): unknown {
  if (spec.type === 'group') {
    return spec.canBeOff && value === false ? null : resolveOptions(spec.of, value ?? {}, option);
  }
  if (value === undefined || (value === null && spec.default === null)) return spec.default;
  return checkValue(option, spec, value);
}

/** Returns the rule that the value violates, or null if the value is valid. */
function brokenRule(spec: PlainSpec, value: unknown): string | null {
  switch (spec.type) {
    case 'number': {
      if (spec.or !== undefined && typeof value === 'string') {
        return value === spec.or ? null : `to be a number of milliseconds or '${spec.or}'`;
      }
      if (typeof value !== 'number' || !Number.isFinite(value)) return 'to be a finite number';
      const { min, above, max = maxDurationMs } = spec;
      if (above !== undefined && (value <= above || value > max)) {
        return `to be greater than ${above} and at most ${max}`;
      }
      return min !== undefined && (value < min || value > max) ? `to be from ${min} to ${max}` : null;
    }
    case 'count': {
      const { min, max = Number.MAX_SAFE_INTEGER } = spec;
      const fits = Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max;
      return fits ? null : `to be a whole number from ${min} to ${max}`;
    }
    case 'switch':
      return typeof value === 'boolean' ? null : 'to be true or false';
    case 'choice':
      return spec.of.some((word) => word === value) ? null : `to be one of ${quoted(spec.of)}`;
    case 'path':
      return typeof value === 'string' && value !== '' ? null : 'to be a path';
    case 'text':
      return typeof value === 'string' && value !== '' ? null : 'to be a non-empty string';
    case 'list': {
      if (!Array.isArray(value)) return 'to be a list';
      const wrong = value.find(
        (word) => typeof word !== 'string' || !(spec.of?.includes(word) ?? word !== ''),
      );
      if (wrong === undefined) return null;
      return `to contain only ${spec.of === undefined ? 'non-empty strings' : quoted(spec.of)} (not ${inspect(wrong)})`;
    }
    case 'custom':
      return null;
  }
}

/** Refuses an unknown `name`, whose full path is `option`. */
function refuseName(option: string, name: string, value: unknown, known: readonly string[]): never {
  const rule = Object.keys(standardRules).find((each) => each.toLowerCase() === name.toLowerCase());
  if (rule !== undefined) {
    const example = `{ rules: { ${rule}: … } }`;
    if (known.includes('rules')) refuseOption(option, value, `to be inside \`rules\`, as in ${example}`);
    if (known.includes('cluster'))
      refuseOption(option, value, `to be inside \`cluster.rules\`, as in { cluster: ${example} }`);
  }
  const nearest = nearestName(name, known);
  const hint = nearest === undefined ? '' : ` (did you mean \`${nearest}\`?)`;
  const { message, details } = unknownOption(option, value, hint);
  throw new ElectorateError('invalidOption', message, { details });
}

/** Returns the known name of which `name` is probably a misspelling. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const [nearest] = known
    // The distance takes time in proportion to the length, and a far longer name is no typo.
    .filter((other) => name.length <= 2 * other.length + 2)
    .map((other) => ({ other, edits: editDistance(name.toLowerCase(), other.toLowerCase()) }))
    // A name that differs in more than a third of its letters is unlikely to be a typo.
    .filter(({ other, edits }) => edits <= Math.max(2, other.length / 3))
    .toSorted((a, b) => a.edits - b.edits);
  return nearest?.other;
}

/** The Levenshtein distance between two strings. */
function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (const [row, letter] of [...a].entries()) {
    const edits = [row + 1];
    for (const [column, other] of [...b].entries()) {
      const left = edits[column] ?? 0;
      const above = previous[column + 1] ?? 0;
      const diagonal = previous[column] ?? 0;
      edits.push(Math.min(left + 1, above + 1, diagonal + (letter === other ? 0 : 1)));
    }
    previous = edits;
  }
  return previous.at(-1) ?? 0;
}

function defaultTextOf(spec: ValueSpec): string | null {
  if (spec.type === 'group') return '';
  if (spec.default === undefined || spec.default === null) return null;
  if (typeof spec.default === 'boolean') return spec.default ? 'on' : 'off';
  const isPlain = typeof spec.default !== 'object' || Array.isArray(spec.default);
  return isPlain ? String(spec.default) : '';
}

function within(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

function quoted(words: readonly string[]): string {
  return words.map((word) => `'${word}'`).join(', ');
}
