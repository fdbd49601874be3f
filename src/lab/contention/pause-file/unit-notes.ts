/**
 * Finds units that a title or a comment gives to a column, as in `# durations in seconds`. Prose is too uncertain to set
 * a unit, so a note that contradicts the unit in use makes the reader refuse the file.
 */
import type { Role } from './column-name.js';
import { commentPattern, split, type Line } from './fields.js';
import { defaultUnitsMs, type Columns } from './header.js';
import { isOtherUnit, isUnit, withoutSelectors, wordsOf } from './name-unit.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import { unitMsOf } from './values.js';

/** What a note can refer to. */
interface Table extends Columns {
  readonly width: number;
  readonly header: readonly string[] | null;
}

/** `all` stands for both columns, and `any` for a vague subject such as "values", which usually means the lengths. */
type Subject = Role | 'all' | 'any';

/** A part of a line that may give a unit. */
interface Clause {
  readonly text: string;
  readonly words: readonly string[];
  /** The column that the clause stands for, if its line has a clause for each. */
  readonly column: Role | undefined;
}

/** A unit, and the words around it in its clause. */
interface Mention {
  readonly unit: string;
  /** The words before the unit, without `in`. */
  readonly before: readonly string[];
  readonly next: string | undefined;
}

interface Note {
  readonly subject: Subject;
  readonly unit: string;
  readonly line: Line;
}

const pauseTimePattern = /(?:^| )(?:gc|stw|pause|stall|freeze|flush|fsync|stop|stopped) times?$/u;
const allColumnsPattern =
  /^(?:times|all|both|everything)(?: are| is)?$|\b(?:all|both) (?:times|values|numbers|columns)\b/u;
const subjectPatterns: readonly (readonly [subject: Subject, words: RegExp])[] = [
  ['length', pauseTimePattern],
  ['start', /(?:^| )(?:start times|starts?|begin|timestamps?|ts|uptime|time|t|zeit)$/u],
  [
    'length',
    /(?:^| )(?:(?:duration|dur|length|pause|stall|freeze|lag|delay|durée)s?|paused|stw|latency|latencies|dauer|pausen)$/u,
  ],
  ['any', /(?:^| )(?:times|values?|units?|all|einheit)$/u],
];

/** A clause ends at a delimiter, at a gap, after a closing bracket or a sentence, and between two units. */
const clauseBorder = /[,;|\t]\s*|\s{2,}|(?<=[)\]])\s+(?![\s:=])|\.\s|(?<=seconds|\bm?s) and /u;
const fileNamePattern = /(?<!\S)\S+\.(?:log|csv|tsv|txt|json)\b/giu;
/** A unit that follows one of these words belongs to a setting of the recording. */
const settingPattern = /^(?:interval|period|threshold|timeout|window|resolution|samples)$/u;
/** A subject stands at most this many words before its unit. */
const maxSubjectDistance = 6;
/** The time to search a line grows with the square of its length. */
const maxNoteLength = 500;

/**
 * Returns the refusal of bare numbers in this column if the lines give it another unit than the one in use.
 * @param lines Titles or comments.
 */
export function contradictionOf(
  role: Role,
  lines: readonly Line[],
  table: Table,
): UnreadablePauses | undefined {
  const allNotes = lines.flatMap((line) => notesOf(line, table));
  let notes = allNotes.filter(({ subject }) => subject === role);
  if (notes.length === 0) notes = allNotes.filter(({ subject }) => subject === 'all');
  if (notes.length === 0 && role === 'length') notes = allNotes.filter(({ subject }) => subject === 'any');
  const unitMs = table[role].unitMs ?? defaultUnitsMs[role];
  const note = notes.find(({ unit }) => unitMsOf(unit) !== unitMs);
  if (note === undefined) return undefined;
  return new UnreadablePauses(
    `${quoted(note.line.text)} gives the ${role}s in ${note.unit}, but is not the header; name the units of all rows in one header, such as start_s,duration_s`,
    note.line.offset,
  );
}

function notesOf(line: Line, table: Table): Note[] {
  const clauses = clausesOf(line, table);
  const startWords = clauses[table.start.index]?.words ?? [];
  const namesStart = subjectOf(startWords.slice(0, 1), table) === 'start';
  const notes: Note[] = [];
  for (const clause of clauses) {
    for (const [at, unit] of clause.words.entries()) {
      if (!isUnit(unit)) continue;
      const before = clause.words.slice(0, at).filter((word) => word !== 'in');
      const next = clause.words[at + 1];
      const followsName = next === undefined && subjectOf(before, table) !== undefined;
      if (!isStated(unit, clause.text, followsName)) continue;
      const subjects = subjectsOf({ unit, before, next }, clause, table);
      const positionDecides = table.header === null && (namesStart || !isOtherUnit(unit));
      if (positionDecides) subjects[0] ??= clause.column;
      for (const subject of subjects) {
        if (subject !== undefined) notes.push({ subject, unit, line });
      }
    }
  }
  return notes;
}

function clausesOf(line: Line, table: Table): Clause[] {
  const uncommented = line.text.replace(commentPattern, '');
  const beginning = withoutSelectors(uncommented).slice(0, maxNoteLength);
  const prose = beginning.replaceAll(fileNamePattern, '').replaceAll('"', '');
  const texts = splitIntoClauses(prose, table);
  // A line with a clause for each column may be a header with unknown names, or a row of units.
  const matchesColumns = texts.length === table.width;
  return texts.map((text, position) => {
    const column = matchesColumns ? roleAt(position, table) : undefined;
    return { text, words: wordsOf(text), column };
  });
}

/** Single spaces separate clauses only in a line that looks like a header, or has nothing but units. */
function splitIntoClauses(text: string, { width }: Table): readonly string[] {
  const clauses = text.split(clauseBorder).filter((clause) => clause.trim() !== '');
  if (clauses.length > 1) return clauses;
  const names = split({ text, offset: 0 }, ' ');
  if (names.length !== width) return clauses;
  if (names.every(isUnit)) return names;
  if (/:|\b(?:in|times)\b/u.test(text)) return clauses;
  const firstWords = wordsOf(text).slice(0, 2);
  if (pauseTimePattern.test(firstWords.join(' '))) return clauses;
  return /[_([%]/u.test(text) ? names : clauses;
}

/**
 * Whether a word is written as the unit of something, unlike the one in `over 24 hours` or `second run`.
 * @param unit It has only letters, or is a percent sign.
 * @param followsName Whether the word follows the name of a column, and ends the clause.
 */
function isStated(unit: string, clause: string, followsName: boolean): boolean {
  const text = clause.trim().toLowerCase();
  const quantity = `(?<![\\p{L}\\d])\\d+ ?${unit}(?!\\p{L})`;
  const countedPlural = String.raw`\d [\p{L} ]*\p{L}\(s\)`;
  const setting = `${unit}[)\\]]? ?[:=] ?\\d`;
  if (matchesAny(text, [quantity, countedPlural, setting])) return false;
  if (followsName && text.endsWith(unit)) return true;
  if (text === unit || unit === '%') return true;
  if (matchesAny(text, statedFormsOf(unit))) return true;
  const camelCaseEnding = new RegExp(`[a-z]${capitalized(unit)}$`, 'u');
  return camelCaseEnding.test(clause);
}

function matchesAny(text: string, forms: readonly string[]): boolean {
  const pattern = new RegExp(forms.join('|'), 'u');
  return pattern.test(text);
}

/** Returns the sources of the patterns in which a word is the unit of something. */
function statedFormsOf(unit: string): string[] {
  const forms = [
    `[([] ?${unit}\\.? ?[)\\]]`,
    `\\b(?:in|en) ${unit}(?: ?[^\\p{L}\\d -]| and | since |$)`,
    `[_/]${unit}$`,
  ];
  if (!/^(?:.|min|day|hour)$/u.test(unit))
    forms.push(`_${unit}(?!\\p{L})`, `(?:\\bare|\\bis|[:=]) ?${unit}$`);
  // Unlike `us` or `second`, these words have no other meaning.
  if (/(?:seconds|secs?)$/u.test(unit)) forms.push(`\\bin ${unit}`, `${unit}$`);
  return forms;
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/** Returns what a stated unit belongs to. */
function subjectsOf({ unit, before, next }: Mention, clause: Clause, table: Table): (Subject | undefined)[] {
  if (isOtherUnit(unit)) return [subjectOf(before, table)];
  if (next === 'since') return ['start'];
  if (allColumnsPattern.test(before.join(' '))) return ['all'];
  if (before.length === 0) return [clause.column ?? 'any'];
  // The ending of `node(s)` is a plural, unless the word names a column.
  if (unit === 's' && /\p{L}\(s\)/u.test(clause.text)) return [subjectOf(before, table)];
  return nearestSubjectsOf(before, table);
}

/** Returns the column that the last of these words name. */
function subjectOf(words: readonly string[], table: Table): Subject | undefined {
  const phrase = words.slice(-2).join(' ');
  const lastWord = words.at(-1);
  const position = table.header?.findIndex((name) => name !== '' && name.toLowerCase() === lastWord);
  const match = subjectPatterns.find(([, pattern]) => pattern.test(phrase));
  const knownSubject = match?.[0];
  if (position === undefined || position < 0) return knownSubject;
  if (knownSubject === 'length' && lastWord === 'time') return 'length';
  return roleAt(position, table);
}

/** Finds the subjects of clauses such as `pauses of node A in seconds` and `start and duration in ms`. */
function nearestSubjectsOf(words: readonly string[], table: Table): (Subject | undefined)[] {
  const earliest = Math.max(0, words.length - maxSubjectDistance);
  for (let end = words.length; end > earliest; end -= 1) {
    if (settingPattern.test(words[end - 1] ?? '')) break;
    const subject = subjectOf(words.slice(0, end), table);
    if (subject === undefined) continue;
    if (words[end - 2] !== 'and') return [subject];
    return [subject, subjectOf(words.slice(0, end - 2), table)];
  }
  return [];
}

function roleAt(position: number, { start, length }: Columns): Role | undefined {
  if (position === start.index) return 'start';
  if (position === length.index) return 'length';
  return undefined;
}
