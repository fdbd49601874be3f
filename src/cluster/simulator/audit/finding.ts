/** What the audit has found, and the error that reports it. No side effects. */
import { inspect } from 'node:util';
import { ElectorateError } from '../../../base/errors.js';
import { briefText } from '../../../base/text/plain-text.js';

/** The command that the audit applied last, and the query that it ran after that one. Both are JSON. */
export interface Step {
  readonly index: number | null;
  readonly command: string | null;
  readonly query: string | null;
}

/** For each kind of cause: its name, where each of the two values was seen, and the lines of the remedy. */
const kinds = {
  nondeterministic: [
    '`apply` is not deterministic',
    'on one instance',
    'on another',
    'Pass times, random numbers and all else from outside the instance in the command.',
  ],
  snapshot: [
    '`snapshot` or `restore` loses something',
    'on the original',
    'on an instance restored from a snapshot',
    'Save and restore every field, and every order that a result depends on. Do not save a cache: keep it up to date.',
  ],
  sharedState: [
    'instances share state',
    'at first',
    'once another instance has run',
    'Move module-level and static variables into the instance, and copy a shared initial state.',
  ],
  query: [
    '`query` changes the state',
    'without the query',
    'with it',
    'Let `query` work on a copy. If it fills a cache, clear that in `apply`.',
  ],
  staleCache: [
    '`query` keeps something from an earlier query, such as a stale cache',
    'without the earlier queries',
    'with them',
    'Clear the cache in every command that affects it, and include the whole query in its key.',
  ],
  timer: [
    'a timer changes the state',
    'before the timer has run',
    'after it',
    'The audit ran the timer early. Each node runs a timer at another point of the log, so their states differ.',
    'Propose a command when the time is up, or add a missing `await`.',
    'A timer that only frees expired entries fails too, because the audit cannot prove that no result depends on them.',
    'Free them in `apply` instead, by a time that the command carries.',
  ],
  unawaited: [
    '`apply` is not deterministic, because it returns before its work is done',
    'when the call returns',
    'later',
    'Look for a missing `await`, a timer, or a `snapshot` that changes the state.',
  ],
} as const;

/** The causes that have their own text, but are a case of another `kind` in the error's details. */
const generalKinds: Partial<Record<Finding['kind'], Finding['kind']>> = {
  staleCache: 'query',
  timer: 'unawaited',
};

export interface Finding {
  readonly kind: keyof typeof kinds;
  readonly path: string;
  readonly values?: readonly [unknown, unknown];
  /** A sentence with further evidence. */
  readonly note?: string | undefined;
  readonly cause?: unknown;
  /** The step at fault, if that is not the latest one. */
  readonly step?: Step;
}

const maxShown = 200;

export function auditError(finding: Finding, latest: Step, seed: number): ElectorateError {
  const { kind, path, values, note, cause, step: { index, command, query } = latest } = finding;
  const [name, first, second, ...remedy] = kinds[kind];
  const lines = [
    `The audit of the state machine failed with seed ${seed}: ${name}.`,
    command === null ? 'No command had been applied.' : `Command at index ${index}: ${shown(command)}`,
    query && `Query after it: ${shown(query)}`,
    values &&
      `\`${shown(path)}\` is ${shownValue(values[0])} ${first}, and ${shownValue(values[1])} ${second}.`,
    note && shown(note),
    ...remedy,
  ];
  return new ElectorateError('auditFailed', lines.filter(Boolean).join('\n  '), {
    details: {
      kind: generalKinds[kind] ?? kind,
      path,
      index,
      command: JSON.parse(command ?? 'null'),
      query: JSON.parse(query ?? 'null'),
      seed,
    },
    cause,
  });
}

/** The finding for a promise in a result or a snapshot. */
export function promiseAt(path: string): Finding {
  return { kind: 'unawaited', path, note: `\`${path}\` is a promise.` };
}

function shownValue(value: unknown): string {
  return shown(inspect(value, { breakLength: Infinity, compact: true }));
}

function shown(text: string): string {
  return briefText(text, maxShown);
}
