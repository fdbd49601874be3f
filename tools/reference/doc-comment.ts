/** Splits a doc comment into its description and its tags. */
import { ts } from 'ts-morph';

export interface Doc {
  /** The description, as Markdown. Empty if there is no doc comment. */
  readonly text: string;
  readonly tags: readonly { readonly name: string; readonly text: string }[];
}

/**
 * Returns the doc comment in front of a node, or the first one of a source file.
 *
 * @param position Where to look for the comment, if not at the start of the node.
 */
export function docOf(node: ts.Node, position: number = node.pos): Doc {
  const source = node.getSourceFile().text;
  const ranges = [
    ...(ts.getTrailingCommentRanges(source, position) ?? []),
    ...(ts.getLeadingCommentRanges(source, position) ?? []),
  ];
  const comments = ranges
    .map(({ pos, end }) => source.slice(pos, end))
    .filter((text) => text.startsWith('/**'));
  const body = (comments.at(ts.isSourceFile(node) ? 0 : -1) ?? '')
    .slice('/**'.length, -'*/'.length)
    .replaceAll(/^ *\* ?/gmu, '')
    .replaceAll(/\{@link\s+([^\s}]+)[^}]*\}/gu, '`$1`');
  const [text = '', ...tags] = body.split(
    /(?:^|\s)@(?=(?:default|example|param|returns|throws|see|typeParam|template)\b)/u,
  );
  return {
    text: text.trim(),
    tags: tags.map((tag) => {
      const [name = ''] = tag.split(/\s/u);
      return { name, text: tag.slice(name.length).trim() };
    }),
  };
}
