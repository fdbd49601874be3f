/** The last line of every generated HTML, Markdown and SVG file. A later run overwrites only files that end with this line. */
export const signature = '<!-- made by electorate -->';
