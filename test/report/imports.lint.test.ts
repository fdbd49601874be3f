import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';

test('the chart library is loaded only to draw a chart', (t) => {
  const folder = fileURLToPath(new URL('../../../src/report/', import.meta.url));
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !file.startsWith('draw'),
  );
  t.true(files.length > 10);
  for (const file of files) {
    t.notRegex(readFileSync(folder + file, 'utf8'), /^import (?!type ).*(?:plot(?:\.cjs)?'|linkedom|draw\/(?:draw|lines|marks|rows)\.js)/mu); // prettier-ignore
  }
});
