/**
 * The data model of a report: a list of blocks in reading order. `text.ts` renders them for a terminal and
 * `page.ts` as HTML. Charts hold only numbers until they are drawn, for the page or an SVG file.
 */
import type { BlameCause, Election, Phases } from '../lab/result/format/election.js';
import type { CellResult, Result } from '../lab/result/format/result.js';
import type { Run, RunSeries } from '../lab/result/format/run.js';
import type { Interval, Summary } from '../lab/result/statistics/statistics.js';
import type { Finding } from '../lab/verdict/findings.js';

/** A report. Its order is: errors, the headline, warnings, one table, a small picture and the setup. The rest is `pageOnly`. */
export interface Report {
  /** What was measured, in a few words. */
  readonly title: string;
  readonly blocks: readonly Block[];
  /**
   * The benchmark cases that the tables and charts refer to. The HTML report can open their elections in a
   * dialog.
   */
  readonly cells: readonly CellResult[];
  /** The result with its labelled cases, which the subtitles of exported charts describe. */
  readonly result?: Result;
}

/** One element of a report. A terminal omits blocks with `pageOnly`. */
export type Block = { readonly pageOnly?: boolean } & (
  | { readonly type: 'heading'; readonly text: string; readonly opensSetup?: true }
  | {
      readonly type: 'sentence';
      readonly text: string;
      readonly tone: 'answer' | 'plain' | 'quiet' | 'warning' | 'good' | 'bad';
      /** Replaces `text` on the page, which has room for a fuller wording. */
      readonly pageText?: string;
      /** Replaces `text` at the end of the command that measured, which has said the rest before it began. */
      readonly reminder?: string;
      /** Set if the text is the user's, so that a page does not take its backticks for code. */
      readonly isLiteral?: true;
      /** Set if a terminal prints no empty line before the sentence. */
      readonly isAttached?: true;
      /** The findings that the sentence puts into words. */
      readonly findings?: readonly Finding['type'][];
    }
  | {
      readonly type: 'table';
      /** What the table shows, if the head of its first column does not say so. */
      readonly caption?: string;
      /** A load that several rows name. The page names it only once, and so does a terminal on which it would wrap. */
      readonly sharedLoad?: string;
      /** How many leading columns identify a row. The default is 1. */
      readonly keyColumns?: number;
      readonly head: readonly string[];
      readonly rows: readonly (readonly string[])[];
      /** Text below the table that explains its columns. */
      readonly note?: string;
      /** Further text below the table, which only the page shows. */
      readonly glossary?: string;
      /** The heads of the columns, and the first cells of the rows, that only the page shows. */
      readonly pageOnlyParts?: readonly string[];
      /** The heads of further columns that no headline uses. A narrow page shows them last, like `pageOnlyParts`. */
      readonly minorColumns?: readonly string[];
      /** The election that each row describes, if the rows are elections. */
      readonly opens?: readonly Election[];
    }
  /** A list of name-value pairs. */
  | { readonly type: 'facts'; readonly facts: readonly (readonly [name: string, value: string])[] }
  /** Preformatted text for the user to copy. */
  | { readonly type: 'paste'; readonly text: string; readonly isAttached?: true }
  /** The distribution of these sorted times, in one line. The page has charts instead. */
  | { readonly type: 'histogram'; readonly timesMs: readonly number[] }
  /** A timeline drawing of one election. */
  | { readonly type: 'course'; readonly election: Election }
  /** Details that the HTML report shows when the reader opens them. Other formats omit them. */
  | { readonly type: 'fold'; readonly label: string; readonly blocks: readonly Block[] }
  | Chart
);

/** A chart. Its title must be unique within the report, because exported SVG files are named after it. */
export type Chart = {
  readonly title: string;
  /** The caption, which also serves as the description for screen readers. */
  readonly note: string;
  /** How to use the chart on the page. An exported chart leaves it out. */
  readonly hint?: string;
  /** The names of the cases that the chart shows, if it does not show all. */
  readonly cases?: readonly string[];
  /** The x-axis label, including the unit. */
  readonly x: string;
} & (
  | { readonly type: 'lines'; readonly y: string; readonly lines: readonly Line[] }
  /** A figure against a swept parameter, with one line for each variant. A second panel has the tail. */
  | {
      readonly type: 'trend';
      readonly y: string;
      /** The y-axis label of the second panel. */
      readonly tail: string;
      readonly lines: readonly PanelLine<TrendPoint>[];
    }
  /** A rate against a latency, with one line for each variant. A second panel has the tail of the latency. */
  | {
      readonly type: 'trade';
      readonly y: string;
      /** The x-axis label of the second panel. */
      readonly tail: string;
      readonly lines: readonly PanelLine<TradePoint>[];
    }
  /** Several figures against one swept parameter, each in a panel of its own. */
  | { readonly type: 'panels'; readonly panels: readonly Panel[]; readonly isReversed: boolean }
  /** One contention run as panels on one time axis: the load, heartbeat gaps, client latency and the leader. */
  | {
      readonly type: 'run';
      readonly series: RunSeries;
      readonly timeouts: Run['timeouts'];
      /** The elections of the run, including those that pre-vote averted. */
      readonly elections: readonly Election[];
    }
  /** The pauses of a file over time. */
  | {
      readonly type: 'pauses';
      /** Where the x axis begins. */
      readonly from: number;
      /** The length of the x axis. */
      readonly duration: number;
      /** Each pause has its length in ms as `y`, which is above 0. There is at least one. */
      readonly pauses: readonly { readonly x: number; readonly y: number; readonly text: string }[];
      /** The election timeouts to mark with dashed lines, in ascending order. */
      readonly timeoutsMs: readonly number[];
    }
  /** A heat map. */
  | {
      readonly type: 'grid';
      /** What the rows are. */
      readonly y: string;
      readonly columns: readonly string[];
      readonly rows: readonly {
        readonly label: string;
        /** One tile per column. A `value` of 0 is good, more is worse, and null means that it is unknown. */
        readonly tiles: readonly {
          readonly value: number | null;
          /** Whether a tile without a value is bad nonetheless. */
          readonly isFailed?: boolean;
          readonly text: string;
          /** The tooltip. */
          readonly about: string;
          readonly election?: Election | undefined;
        }[];
      }[];
    }
  /** A scatter plot of elections. */
  | {
      readonly type: 'marks';
      readonly cell: CellResult['cell'];
      readonly y: string;
      readonly marks: readonly { readonly x: number; readonly y: number; readonly election: Election }[];
    }
  | {
      readonly type: 'bars';
      /** The segments of each bar, from left to right. */
      readonly parts: readonly (keyof Phases | BlameCause)[];
      /** If set, a second panel with this label enlarges the segments after the first. */
      readonly enlarged?: string;
      readonly bars: readonly {
        readonly label: string;
        /** The length of each segment, in the order of `parts`. */
        readonly sizes: readonly number[];
        readonly election?: Election;
        /** Names the first phase of a bar without an election. */
        readonly fault?: Election['fault'];
      }[];
    }
  | {
      readonly type: 'ranges';
      /** The percentile up to which each bar reaches, or null for no bars. The table of these figures has it too. */
      readonly tail: 'p90' | 'p99' | null;
      readonly rows: readonly {
        readonly label: string;
        readonly summary: Pick<Summary, 'min' | 'p50' | 'max'> & Partial<Pick<Summary, 'p90' | 'p99'>>;
        /** The theoretical mean without failed rounds. */
        readonly expected?: number | undefined;
      }[];
    }
);

/** One figure against a swept parameter. */
export interface Panel {
  /** The y-axis label. */
  readonly y: string;
  readonly lines: readonly PanelLine<Omit<TrendPoint, 'tail'>>[];
  /** A value to mark with a dashed line. */
  readonly limit?: number;
}

/** One variant of a sweep. */
interface PanelLine<Point> {
  readonly label: string;
  /** The number of the line's colour, or null for the neutral one. */
  readonly colour: number | null;
  /** The points, from left to right. */
  readonly points: readonly Point[];
}

/** One case in a chart of a sweep. Each figure but `x` can be infinite. */
export interface TrendPoint {
  readonly x: number;
  readonly y: number;
  /** The confidence interval of `y`, or null if the samples are too few. */
  readonly interval: Interval | null;
  readonly tail: number;
  readonly text: string;
}

/** One case in a chart of a rate against a latency. Here `tail` is that of `x`, and only those two can be infinite. */
interface TradePoint extends TrendPoint {
  /** The text beside the point. */
  readonly label: string;
}

/** One curve in a line chart. */
export interface Line {
  /** The legend entry. A curve with an empty label is left out of the legend. */
  readonly label: string;
  /** Curves with the same series number share a letter. */
  readonly series: number;
  /** The number of the curve's colour, or null for the neutral one. The default is `series`. */
  readonly colour?: number | null | undefined;
  /** Whether the data was measured (or simulated), computed from a formula, or taken from a publication. */
  readonly origin: 'measured' | 'computed' | 'published';
  /** Set if only a few points are known. They are then joined by straight lines instead of steps. */
  readonly isSparse?: true;
  /** The points, sorted by x. */
  readonly points: readonly (readonly [x: number, y: number])[];
  /** The election that each point represents, if the points are elections. */
  readonly elections?: readonly Election[];
}

/** Creates a sentence block. A warning or an error needs a finding, and comes from `alerts.ts`. */
export function say(
  text: string,
  tone: 'answer' | 'plain' | 'quiet' | 'good' = 'plain',
): Extract<Block, { type: 'sentence' }> {
  return { type: 'sentence', text, tone };
}

/** Marks blocks as HTML-only, so that terminal output omits them. */
export function onPage(...blocks: readonly Block[]): Block[] {
  return blocks.map((block) => ({ ...block, pageOnly: true }));
}

/** Marks the charts among these blocks as showing only some cases, unless a chart names its own. */
export function aboutCases(cells: readonly CellResult[], blocks: readonly Block[]): Block[] {
  const cases = cells.map(({ cell }) => cell.name);
  return blocks.map((block) => (isChart(block) ? { cases, ...block } : block));
}

/** Returns the blocks in reading order, with the contents of each fold in its place. */
export function unfolded(blocks: readonly Block[]): Block[] {
  return blocks.flatMap((block) => (block.type === 'fold' ? unfolded(block.blocks) : [block]));
}

export function isChart(block: Block): block is Block & Chart {
  return 'title' in block;
}
