/** The test's side of `state-machines/traced.ts`. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, temporaryFolder } from '../../cluster/support.js';

interface Trace extends AsyncDisposable {
  readonly stateMachine: URL;
  has(file: string): boolean;
  hold(step: string): void;
  began(step: string): Promise<void>;
  release(step: string): void;
}

export async function createTrace(style: 'sync' | 'async' = 'sync'): Promise<Trace> {
  const folder = await temporaryFolder();
  const has = (file: string): boolean => existsSync(join(folder.path, file));
  const parameters = new URLSearchParams({ folder: folder.path, style });
  return {
    ...folder,
    stateMachine: new URL(`../../state-machines/traced.js?${parameters}`, import.meta.url),
    has,
    hold: (step) => writeFileSync(join(folder.path, `${step}.hold`), ''),
    began: (step) => eventually(async () => has(`${step}.began`)),
    release: (step) => rmSync(join(folder.path, `${step}.hold`)),
  };
}
