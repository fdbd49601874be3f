/** A build step that removes the type declarations that no entry point of the package needs. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

export function removeInternalTypes(root: string, entries: readonly string[]): void {
  const needed = new Set(entries.map((entry) => resolve(root, entry)));
  // The loop also visits the files that it adds.
  for (const file of needed)
    for (const [, stem] of readFileSync(file, 'utf8').matchAll(/(?:from |import[ (])['"](\..*?)\.js['"]/gu))
      needed.add(resolve(dirname(file), `${stem}.d.ts`));
  for (const folder of [resolve(root, 'dist/src'), resolve(root, 'dist/workers')])
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      if (name.endsWith('.d.ts') && !needed.has(join(folder, name))) rmSync(join(folder, name));
}
