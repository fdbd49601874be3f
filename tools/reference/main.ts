/** Writes docs/reference: `npm run docs:reference`. Fails if a public member has no doc comment. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { buildReference } from './pages.js';

const folder = new URL('../../../docs/reference/', import.meta.url);
const { pages, undocumented } = await buildReference();
mkdirSync(folder, { recursive: true });
for (const [name, text] of Object.entries(pages)) writeFileSync(new URL(name, folder), text);
if (undocumented.length > 0) {
  console.error(`These public members have no doc comment:\n${undocumented.join('\n')}`);
  process.exitCode = 1;
}
