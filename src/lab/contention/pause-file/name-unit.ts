/** Separates the name of a column into its words and its unit, as in `pauseMs` or `Duration (s)`. */
import { unitMsOf } from './values.js';

/** What a name says about the unit of its column. */
export interface NameUnit {
  /** The words of the name in lower case, without labels, numbers and the unit of time. */
  readonly words: readonly string[];
  readonly unitMs: number | undefined;
  /** Why the column may not have the default unit: it holds no times, hints at other units, or has a doubtful part. */
  readonly fault: 'notTime' | 'unclearUnit' | 'unknownBrackets' | 'strayLetter' | undefined;
}

/** These parts of a name select the data, and say nothing about its unit. */
const selectorPatterns = [
  // Labels: {app="ms-orders"}, app=ms-orders, sum by (le)
  /\{[^{}]*[=:][^{}]*\}?/gu,
  /(?<!\w)\w+=~?(?:"[^"]*"|[^\s,)]+)/gu,
  /(?:by|without|on|ignoring)(?<=(?:[)*/]|\b(?:sum|max|min|avg|count|topk)) ?\w+) ?\([^()]*\)/gu,
  // Strings among the arguments of a function
  /, ?"(?<=\([^)]{0,200})[^"]*"/gu,
  // Ranges: [5m], [1h:30s], [$__interval], offset 1d
  /\[(?:\d+[a-z]+[\da-z:]*|\$[^\]]*)\]|\boffset \d+[a-z]+/gu,
  // Periods: last 24 hours, time of day
  /(?<!\p{L})(?:last|past|every|each|first|one|this|of)[ _](?:(?:\d+ ?|(?:few|two|five|ten) )\p{L}+|second|minute|hour|day)(?!\p{L})/giu,
  // Hosts and regions: ms-orders, us-east-1
  /(?<![\w-])(?:ms|us|ns)-(?!pause|stall)\w[\w-]*|(?<!\p{L})us[-_ ](?:east|west|central)/giu,
  // What tells machines apart: Node 1, node-d
  /(?: \d+(?= )|-\p{L}(?!\p{L}))(?<=(?:node|host|server|replica|worker|pod|instance|jvm)[ -]\w+)/giu,
  // Brackets that held only one of the above
  /\(\)|\[\]/gu,
];
/** A number with a unit, as in `lag_5m`, is a window or a threshold. */
const quantityPattern = /(?<![\p{L}\d.])\d[\d.]* ?(\p{L}+|%)/gu;
/** A query that multiplies or divides by a number no longer has the unit of its metric. */
const scalingPattern = /[*/] ?\d[\d.e]*\s*(?:$|\))|\d ?\*/u;
/** A name in one case shows no border between its words, as in `DURATIONus`. */
const gluedPattern =
  /^(duration|dur|pause|stall|latency|lat|lag|delay|elapsed|start|end|uptime|time|ts)(.{2,})$/u;
/** These words are a unit only at the end of a name, and not in `min_pause` or `second run`. */
const weakUnitPattern = /^(?:[mhd]|min|second|minute|hour|day)$/u;
const otherUnitPattern =
  /^(?:[kmgt]i?b|[km]?bytes?|bits|%|pct|percent(?:age)?|ratio|count|ticks|cycles|jiffies|samples|frames|i?ops|[kmg]?hz)$/u;
/** These things are measured in another unit than time, unless the name says otherwise. */
const otherQuantityPattern =
  /^(?:queue|backlog|heap|eden|mem|memory|rss|size|buffer|content|payload|depth|threads|connections|id|pid)$/u;
const modifierPattern = /^(?:length|len|used|free|total|max|min|avg|mean)$/u;
/** A name that ends with one of these words is a time, whatever comes before it. */
const timeWordPattern = /^(?:duration|dur|paused?|stall|stw|freeze|lag|latency|delay|wait|time|timestamp)$/u;
/** A unit may follow these words too. */
const beforeUnitPattern = /^(?:in|length|elapsed|dauer)$/u;
const unitLabelPattern = /\b(?:units?|duration)="?([\p{L}.-]+)/iu;
const bracketedWordPattern = /(?<=[([] ?(?:in )?)[\p{L}\uFFFD]+(?=\.? ?[)\]])/gu;
const camelCaseBorder = /(?<=[a-z])(?=[A-Z])/gu;
/** The camel case of `milliSeconds` and `mSec` separates no words. */
const splitPrefixPattern = /(?<!\p{L})(milli|micro|nano|[muµn])[ _-](?=s(?:ecs?|econds?)?(?!\p{L}))/gu;
/** The count of a histogram does not have the unit of its metric. */
const histogramCountPattern = /_\p{L}*seconds_count/gu;
/** The words `node's`, `k8s`, `max5m` and `s3` have no unit, but `p99s` has. */
const falseUnitPattern =
  /(?<=\p{L})['’]s|(?<=\p{L}\d{1,3})(?:[mhd]|(?<!p\d+)s)(?!\p{L})|(?<!\p{L})(?:[smhd]|[nu]s)(?=\d)/gu;
const wordPattern = /[\p{L}\uFFFD]+|[%/]/gu;
const pluralPattern = /^(?:req|msg|(?!temps).{3,}s)$/u;
const prepositionPattern = / (?:at|before|after|during|per) /u;
const bytesOrRatePattern = /\b(?:offset|length|len) b$|\bper (?:s|sec|second)$/u;

/** Reads a name. A unit in brackets wins over one among the words. */
export function nameUnitOf(name: string): NameUnit {
  const text = withoutSelectors(name);
  const { rest, quantityUnits } = withoutQuantities(text);
  const allWords = wordsOf(rest);
  const units = bracketedUnits(text) ?? unitsAmong(allWords);
  const words = allWords.filter((word) => !units.includes(word) && word !== 'in');
  const unitsMs = new Set(units.map(unitMsOf));
  if (unitsMs.size > 1 || scalingPattern.test(text))
    return { words, unitMs: undefined, fault: 'unclearUnit' };
  const [unitMs] = unitsMs;
  if (unitMs !== undefined) {
    const fault = endsInStrayLetter(text, units) ? 'strayLetter' : undefined;
    return { words, unitMs, fault };
  }
  if (measuresNoTime(words)) return { words, unitMs, fault: 'notTime' };
  if (quantityUnits.length > 0) {
    // A threshold in ms, as in `pause (>10 ms)`, agrees with the default unit of a length.
    if (quantityUnits.every((unit) => unitMsOf(unit) === 1)) return { words, unitMs: 1, fault: undefined };
    return { words, unitMs, fault: 'unclearUnit' };
  }
  const hasBrackets = /[([]/u.test(text);
  return { words, unitMs, fault: hasBrackets ? 'unknownBrackets' : undefined };
}

/** Removes labels, ranges and periods from a name or a title. A label such as `unit="s"` leaves its value. */
export function withoutSelectors(text: string): string {
  let rest = text;
  for (const pattern of selectorPatterns) rest = rest.replaceAll(pattern, '');
  const labeledUnit = unitLabelPattern.exec(text)?.[1] ?? '';
  return isUnit(labeledUnit) ? `${rest} (${labeledUnit})` : rest;
}

/** Whether a word is a unit of time or of anything else. */
export function isUnit(word: string): boolean {
  return unitMsOf(word) !== undefined || isOtherUnit(word);
}

/** Whether a word is a unit of something else than time, such as `MB`, or a time of unknown length, such as `ticks`. */
export function isOtherUnit(word: string): boolean {
  return otherUnitPattern.test(word.toLowerCase());
}

/** Returns the words of a text in lower case, with `per` for the slash of a rate. */
export function wordsOf(text: string): string[] {
  const spaced = text
    .replaceAll(camelCaseBorder, ' ')
    .toLowerCase()
    .replaceAll(splitPrefixPattern, '$1')
    .replaceAll(histogramCountPattern, '_count')
    .replaceAll(falseUnitPattern, '');
  const words: string[] = [];
  for (const word of spaced.match(wordPattern) ?? []) {
    const previous = words.at(-1) ?? '';
    const [, stem = '', suffix = ''] = gluedPattern.exec(word) ?? [];
    if (suffix === 'time' || unitMsOf(suffix) !== undefined) words.push(stem, suffix);
    else if (word !== '/') words.push(word);
    else if (isRateOf(previous)) words.push('per');
  }
  return words;
}

/** A slash makes a rate of a unit or a plural, as in `requests/s`. After another word it gives the unit, as in `t/s`. */
function isRateOf(word: string): boolean {
  return isUnit(word) || pluralPattern.test(word);
}

/** Removes the numbers that have a unit, and returns the units of time that they had. */
function withoutQuantities(text: string): {
  readonly rest: string;
  readonly quantityUnits: readonly string[];
} {
  const quantityUnits: string[] = [];
  const rest = text.replaceAll(quantityPattern, (quantity, unit: string) => {
    if (!isUnit(unit)) return quantity;
    if (unitMsOf(unit) !== undefined) quantityUnits.push(unit);
    return ' ';
  });
  return { rest, quantityUnits };
}

function bracketedUnits(text: string): string[] | null {
  const words = text.toLowerCase().match(bracketedWordPattern) ?? [];
  // In `pause_ms (min)`, the word in brackets is a statistic.
  const units = words.filter((word) => unitMsOf(word) !== undefined && !weakUnitPattern.test(word));
  return units.length > 0 ? units : null;
}

function unitsAmong(words: readonly string[]): string[] {
  const units = words.filter((word, at) => {
    if (unitMsOf(word) === undefined || words[at - 1] === 'per') return false;
    if (at === words.length - 1) return true;
    return !weakUnitPattern.test(word) && (word !== 's' || at > 0);
  });
  const strongUnits = units.filter((word) => !weakUnitPattern.test(word));
  return strongUnits.length > 0 ? strongUnits : units;
}

/** Whether a letter such as `d` may be no unit, because it does not follow a word for a time. */
function endsInStrayLetter(text: string, units: readonly string[]): boolean {
  const hasOnlyLetters = units.every((unit) => /^[mhd]$/u.test(unit));
  const endsInBracket = /[)\]]$/u.test(text);
  if (!hasOnlyLetters || endsInBracket) return false;
  const previous = wordsOf(text).at(-2) ?? '';
  return !timeWordPattern.test(previous) && !beforeUnitPattern.test(previous);
}

function measuresNoTime(words: readonly string[]): boolean {
  const phrase = words.join(' ');
  // `Heap after pause` measures the heap.
  const [subject = ''] = phrase.split(prepositionPattern);
  const noun = subject.split(' ').findLast((word) => !modifierPattern.test(word)) ?? '';
  if (timeWordPattern.test(noun)) return false;
  if (otherQuantityPattern.test(noun) || words.some(isOtherUnit)) return true;
  return bytesOrRatePattern.test(phrase);
}
