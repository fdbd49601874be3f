/** Validates the only markup in a recording's data: the explanation of an election, which the player inserts as it is. */
import { multiline, ShapeError, type Shape } from '../../lab/result/files/shape.js';

/** Text, tables and drawings. None of these elements runs code, loads a file or changes how later markup is parsed. */
const elements =
  'h1|h2|h3|p|div|span|code|wbr|ul|li|dl|dt|dd|table|caption|thead|tbody|tr|th|td|svg|g|text|rect|line|path|circle|use';
/** Unlike `\s`, this has only what HTML treats as white space. A browser reads any other space as part of a name. */
const space = String.raw`[ \t\n]`;
/** An attribute in double quotes that is no event handler. Only a reference within the page may be a link. */
const attribute = String.raw`${space}+(?:href="#[\w-]+"|(?!on|href)[a-z][a-z\d-]*="[^"<>]*")`;
const inertTag = new RegExp(String.raw`<\/?(?:${elements})(?:${attribute})*${space}*\/?>`, 'giu');

/** Accepts a string in which each `<` begins a tag that can only display something. */
export const inertMarkup: Shape<string> = (value) => {
  const markup = multiline(value);
  if (markup.replaceAll(inertTag, '').includes('<')) throw new ShapeError('text, tables and drawings only');
  return markup;
};
