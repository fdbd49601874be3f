/**
 * Refuses a call to the public API that has a surplus argument, an unknown option, or a value in the place of
 * an options object. JavaScript ignores all of these, so a script would run another scenario than it describes. Each
 * function validates its values itself.
 */
import { constants } from 'node:os';
import { inspect, types } from 'node:util';
import { rateLimitedSites, siteOf, traced, tracedOnce, withCaller } from '../call-site.js';
import { ElectorateError } from '../errors.js';
import { briefText } from '../text/plain-text.js';
import { nearestName, unknownOption } from './option-table.js';

/** The name of a parameter, or the names of the options that it may hold. */
type Parameter = string | readonly string[];

export interface Signature {
  readonly parameters: readonly Parameter[];
  /** The type of value that the function also accepts in the place of its options. */
  readonly shorthand?: 'string' | 'number';
  /** The right form for options that belong to another call, by option name. */
  readonly hints?: Readonly<Record<string, string>>;
  /** What the call does, if a surplus argument suggests that the caller expects something else. */
  readonly surplusHint?: string;
  /** Whether the function returns no promise, so that a wrong call throws instead of rejecting. */
  readonly isSynchronous?: boolean;
  /** Whether the function rejects with the very error that a callback has thrown. */
  readonly rethrows?: boolean;
}

type AnyFunction = (...values: never[]) => unknown;

/** Why a call is refused. */
interface Mistake {
  readonly message: string;
  readonly details: { readonly option: string; readonly rule: string; readonly value: string };
}

/**
 * Returns a function that calls `run`, or fails with `invalidOption` if an argument does not fit the signature.
 * Its errors have the caller's line in their stack.
 *
 * @param name The function as a script would write it, such as `cluster.isolate`.
 * @param owner The object whose clock paces a loop of failing calls. By default it is the receiver of the call.
 */
export function checked<F extends AnyFunction>(
  name: string,
  signature: Signature,
  run: F,
  owner?: object,
): F {
  const nextSite = rateLimitedSites(call);
  const { rethrows } = signature;
  const trace = signature.parameters.length === 0 ? tracedOnce : traced;
  // A function that takes a signal has it among the options in its last parameter.
  const signalAt = signature.parameters.length - 1;
  function call(this: object | undefined, ...given: unknown[]): unknown {
    const values = ownArguments(given, signature);
    const mistake = mistakeIn(values, signature);
    if (mistake !== null) {
      const text = `${mistake.message}. Usage: ${usageOf(name, signature)}`;
      const error = new ElectorateError('invalidOption', text, { details: mistake.details });
      const refused = { site: siteOf(call), signal: undefined, owner: owner ?? this };
      if (signature.isSynchronous === true) throw withCaller(error, refused);
      return traced(Promise.reject(error), refused);
    }
    const signal = (values[signalAt] as { readonly signal?: AbortSignal } | null | undefined)?.signal;
    try {
      const result: unknown = Reflect.apply(run, this, values);
      return trace(result, { site: nextSite(), signal, rethrows, owner: owner ?? this });
    } catch (error) {
      throw withCaller(error, { site: siteOf(call), signal, rethrows });
    }
  }
  return Object.defineProperties(call, {
    name: { value: run.name },
    length: { value: run.length },
  }) as unknown as F;
}

/** Replaces the methods of `target` by {@link checked} ones, and returns it. */
export function checkMethods<T extends object>(
  name: string,
  target: T,
  signatures: Readonly<Record<string, Signature>>,
  owner?: object,
): T {
  for (const [method, signature] of Object.entries(signatures)) {
    const value = checked(`${name}.${method}`, signature, Reflect.get(target, method) as AnyFunction, owner);
    Object.defineProperty(target, method, { value, writable: true, configurable: true });
  }
  return target;
}

/** Whether the value can serve as `timeoutMs`. Infinity means no limit. */
export function isTimeoutMs(value: unknown): value is number {
  return typeof value === 'number' && value >= 0;
}

/** Whether the value can serve as `signal`. It may come from another realm, as under Jest. */
export function isSignal(value: unknown): value is AbortSignal {
  return typeof (value as Partial<AbortSignal> | null | undefined)?.aborted === 'boolean';
}

/** Drops the arguments that a function gets only because it serves as a callback. The program has not written those. */
function ownArguments(given: unknown[], { parameters }: Signature): unknown[] {
  if (parameters.length === 0 && isOccasion(given[0])) return [];
  return isIteration(given) ? given.slice(0, Math.min(1, parameters.length)) : given;
}

/**
 * Whether the value only tells a handler or a hook why it runs: the name of a signal, or an instance of a class such as
 * an event, an error or a test's context. It cannot be meant as a node, an option or a limit, so `stop` must not refuse it.
 */
function isOccasion(value: unknown): boolean {
  if (typeof value === 'string') return Object.hasOwn(constants.signals, value);
  if (typeof value !== 'object' || value === null) return false;
  if (Symbol.iterator in value || 'then' in value || isSignal(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // A plain object of another realm, as under Jest, has another `Object.prototype`.
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}

/** Whether `map`, `forEach` or the like has made the call, and added a key and the collection to the one argument. */
function isIteration(values: readonly unknown[]): boolean {
  if (values.length !== 3) return false;
  const [value, key, all] = values;
  if (types.isSet(all)) return Object.is(value, key) && all.has(value);
  if (types.isMap(all)) return all.has(key) && Object.is(all.get(key), value);
  return (
    (Array.isArray(all) || types.isTypedArray(all)) && typeof key === 'number' && Object.is(all[key], value)
  );
}

/** Returns the first mistake of a call, or null if it has none. */
function mistakeIn(values: readonly unknown[], signature: Signature): Mistake | null {
  for (const [position, value] of values.entries()) {
    const parameter = signature.parameters[position];
    // A function may copy its options before it validates them, and the copy of a promise or a `Map` is empty.
    if (parameter === 'options' && value !== undefined && !isOptions(value))
      return mistakeOf(parameter, value, 'to be an object');
    if (value === undefined || typeof parameter === 'string') continue;
    if (parameter !== undefined && isOptions(value)) {
      for (const [option, given] of Object.entries(value)) {
        if (given === undefined) continue;
        if (!parameter.includes(option)) return wrongName(option, given, parameter, signature);
        const rule = brokenRule(option, given);
        if (rule !== null) return mistakeOf(option, given, rule);
      }
    } else if (parameter === undefined || typeof value !== signature.shorthand) {
      return mistakeOf(`argument ${position + 1}`, value, placeRule(value, parameter, signature));
    }
  }
  return null;
}

function mistakeOf(option: string, value: unknown, rule: string): Mistake {
  const shown = briefText(describe(value));
  const message = `Expected \`${briefText(option, 200)}\` ${rule}, got ${shown}`;
  return { message, details: { option, rule, value: shown } };
}

function isOptions(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === 'object' &&
    value !== null &&
    // A list, a `Map` or an `AbortController` has no keys that a check could refuse.
    (Object.prototype.toString.call(value) === '[object Object]' || types.isModuleNamespaceObject(value)) &&
    !isSignal(value) &&
    !('then' in value)
  );
}

/** Returns the rule that the value of a known option breaks, or null if it breaks none. */
function brokenRule(option: string, value: unknown): string | null {
  switch (option) {
    case 'timeoutMs':
      return isTimeoutMs(value) ? null : 'to be a number of milliseconds, at least 0';
    case 'signal':
      return isSignal(value) ? null : 'to be an AbortSignal';
    case 'afterTerm':
      return Number.isSafeInteger(value) && Number(value) >= 0
        ? null
        : 'to be a term, which is a whole number';
    case 'learner':
    case 'paced':
    case 'force':
      return typeof value === 'boolean' ? null : 'to be true or false';
    default:
      return /^on[A-Z]/u.test(option) && typeof value !== 'function' ? 'to be a function' : null;
  }
}

/** Describes an option that is not among the `known` ones of its argument. */
function wrongName(option: string, value: unknown, known: readonly string[], signature: Signature): Mistake {
  const position = signature.parameters.findIndex((parameter) => [parameter].flat().includes(option));
  if (position >= 0) return mistakeOf(option, value, `to be passed in argument ${position + 1}`);
  const likely = nearestName(option, known) ?? known.find((name) => overlap(name, option));
  const hint = hintFor([option], signature) ?? (likely === undefined ? '' : ` (did you mean \`${likely}\`?)`);
  return unknownOption(option, value, hint);
}

/** Returns the rule for a surplus argument, or for a bare value in the place of the `known` options. */
function placeRule(value: unknown, known: readonly string[] | undefined, signature: Signature): string {
  if (known === undefined && signature.surplusHint !== undefined)
    return `to be omitted (${signature.surplusHint})`;
  if (known === undefined)
    return `to be omitted${hintFor(isOptions(value) ? Object.keys(value) : [], signature) ?? ''}`;
  const fitting = known.filter((name) => {
    if (isSignal(value) || name === 'signal') return isSignal(value) && name === 'signal';
    return typeof value === 'number' || !name.endsWith('Ms');
  });
  const forms = fitting.map((name) => `\`{ ${name} }\``).join(' or ');
  const shorthand = signature.shorthand === undefined ? '' : `a ${signature.shorthand} or `;
  return `to be ${shorthand}an object of options${forms === '' ? '' : ` (did you mean ${forms}?)`}`;
}

function hintFor(options: readonly string[], { hints = {} }: Signature): string | null {
  const option = options.find((name) => Object.hasOwn(hints, name));
  return option === undefined ? null : ` (${hints[option]})`;
}

/** Whether one name is a part of the other, like `after` and `afterTerm`. */
function overlap(a: string, b: string): boolean {
  return a.toLowerCase().includes(b.toLowerCase()) || b.toLowerCase().includes(a.toLowerCase());
}

/** Shows a value briefly. A long text or a nested object is left out, because a misplaced `tls` holds a private key. */
function describe(value: unknown): string {
  if (typeof value === 'string' && value.length > 30) return 'a string';
  return ArrayBuffer.isView(value)
    ? 'bytes'
    : isOptions(value)
      ? `an object with { ${Object.keys(value).join(', ')} }`
      : inspect(value, { depth: -1 });
}

function usageOf(name: string, { parameters }: Signature): string {
  const written = parameters.map((each) => (typeof each === 'string' ? each : `{ ${each.join(', ')} }`));
  return `${name}(${written.join(', ')})`;
}
