/** The options of `writeReport`. */

/** The files that {@link writeReport} writes. Each is an optional path or `file:` URL, whose parent folder must exist. */
export interface ReportOptions {
  /** The path of the report, as `--report` writes it: a self-contained HTML page, or Markdown if it ends in `.md`. */
  readonly html?: string | URL | undefined;
  /** A folder for one SVG file per chart, or a path that ends in `.svg` for one file with all charts. */
  readonly svg?: string | URL | undefined;
  /** The path of a CSV file with one row per election or run. */
  readonly csv?: string | URL | undefined;
  /** The path of the result itself, which `readResult` and the commands read. */
  readonly json?: string | URL | undefined;
  /**
   * Whether to overwrite files that are not earlier outputs of the same kind.
   * @default false
   */
  readonly force?: boolean | undefined;
}
