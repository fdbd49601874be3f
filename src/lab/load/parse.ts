/**
 * The parser of a contention. The syntax is `KIND:AMOUNT@SELECTOR`, with `+` between loads that run together, or `none`.
 * It refuses nothing, because the text may come from a stored result.
 */
import { dayMs, parseMs } from '../../base/options/units.js';
import type { DutyCycle } from '../../base/time/duty-cycle.js';
import { kinds, unknownKind, type Kind } from './kinds.js';
import { defaultQuotaPeriodMs, type Load } from './load.js';
import { choiceOf } from './selector.js';

const parsed = new Map<string, readonly Load[]>();

/** Returns the loads of a contention, in its order. Each text is parsed once. */
export function parseLoads(contention: string): readonly Load[] {
  return parsed.getOrInsertComputed(contention.trim(), (text) => (text === 'none' ? [] : splitLoads(text)));
}

/** A plus sign in a path separates nothing, unless a kind follows it. */
function splitLoads(text: string): Load[] {
  const loads: Load[] = [];
  for (const part of text.split('+')) {
    const continuesPath = typeof loads.at(-1)?.fileName === 'string' && !/^\s*[a-z]+:/iu.test(part);
    loads.push(parseLoad(continuesPath ? `${loads.pop()?.text}+${part}` : part));
  }
  return loads;
}

function parseLoad(word: string): Load {
  const text = word.trim();
  const [, name = '', level = ''] = /^([^:]*):?(.*)$/su.exec(text) ?? [];
  const kind = name.toLowerCase();
  const traits = Object.hasOwn(kinds, kind) ? (kinds[kind] as Kind) : unknownKind;
  const namesFile = traits.simulates === 'cyclesAndFiles' && !resemblesTimes(level.split('@')[0] ?? '');
  // A path may contain `@`, so its selector follows the last one.
  const pattern = namesFile ? /^(.*?)(?:@([^@/\\]*))?$/su : /^([^@]*)(?:@(.*))?$/su;
  const [, amount = '', target = null] = pattern.exec(level) ?? [];

  const isNice = traits.modifier === 'nice' && /^nice[-+.\d]*$/u.test(target ?? '');
  const isOnPod = traits.modifier === 'pod' && target === 'pod';
  const selector = isNice || isOnPod ? null : target;
  const mayRepeat = !namesFile && (traits.amount === 'cycle' || traits.amount === 'delay');
  const cycle = mayRepeat ? parseCycle(amount) : null;
  // Without a selector, the stalls of a disk hit all nodes together.
  const isOnEachNode = traits.selector === 'allByDefault' && cycle === null && !namesFile;
  const nodes = selector ?? (isOnEachNode ? 'all' : null);
  return {
    text,
    kind,
    traits,
    amount,
    ...parseSize(traits, amount),
    cycle,
    fileName: namesFile ? amount : null,
    selector,
    nodes: nodes === null ? null : choiceOf(nodes),
    // Adding 0 turns -0 into 0.
    nice: isNice ? Number(/^nice(-?\d+)$/u.exec(target ?? '')?.[1]) + 0 : 0,
    isOnPod,
  };
}

/** Whether an amount has only numbers, with any letters for their units. Its error then need not mention files. */
function resemblesTimes(amount: string): boolean {
  return amount.split('/').every((part) => /^[-~\s]*(?:\.?\d+(?:\.\d+)? ?[a-z%]*\s*)?$/iu.test(part));
}

/** Parses `100/500`, or `100/~500` for random intervals, or `~100/500` for random lengths. */
function parseCycle(amount: string): DutyCycle | null {
  const [first = '', second = '', ...rest] = amount.split('/');
  const random = second.startsWith('~');
  const hasRandomLength = first.startsWith('~');
  const forMs = parseTime(hasRandomLength ? first.slice(1) : first);
  const everyMs = parseTime(random ? second.slice(1) : second);
  const isValid = rest.length === 0 && forMs > 0 && everyMs > forMs && everyMs <= dayMs;
  return isValid ? { forMs, everyMs, random, ...(hasRandomLength && { hasRandomLength }) } : null;
}

function parseSize(traits: Kind, amount: string): Pick<Load, 'size' | 'suffix' | 'quotaPeriodMs'> {
  const plain = { suffix: '', quotaPeriodMs: Number.NaN } as const;
  if (traits.amount === 'quota') {
    const [first = '', ...period] = amount.split('/');
    const quotaPeriodMs = period.length === 0 ? defaultQuotaPeriodMs : parseTime(period.join('/'));
    if (first.endsWith('m'))
      return { size: parseNumber(first.slice(0, -1)) / 10, suffix: 'm', quotaPeriodMs };
    return { ...plain, size: parseNumber(first.replace(/ ?%$/u, '')), quotaPeriodMs };
  }
  if (traits.amount === 'cycle') return { ...plain, size: Number.NaN };
  if (traits.amount === 'delay') return { ...plain, size: parseTime(amount) };
  if (traits.amount !== 'rate' && amount.endsWith('x'))
    return { ...plain, size: parseNumber(amount.slice(0, -1)), suffix: 'x' };
  return { ...plain, size: parseNumber(amount) };
}

/** Parses a plain decimal number. Anything else gives NaN, which fails every range check. */
function parseNumber(text: string): number {
  return /^\d+(?:\.\d+)?$/u.test(text) ? Number(text) : Number.NaN;
}

/** Parses a time with a unit of `--duration`, or a plain number of ms. Anything else gives NaN. */
function parseTime(text: string): number {
  if (!/^[\d.]+ ?[a-z]+$/iu.test(text)) return parseNumber(text);
  // `1.1s` must be the same load as `1100`, despite the rounding error of the product.
  return Number((parseMs(text) ?? Number.NaN).toPrecision(15));
}
