/** Compares the declarations with those of the latest release, and tests that comparison. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { Project } from 'ts-morph';
import { temporaryFolder } from '../cluster/support.js';
import { linkPackages } from '../support/packages.js';
import { testRequiring } from '../support/requirements.js';
import { acceptedBreaks } from './accepted-breaks.js';
import { breakProblems } from './break-problems.js';
import { declarationBreaks } from './declaration-breaks.js';
import { breaksSince, compilerOptions, project } from './declarations.js';
import { release } from './release.js';
import { extract, history } from './sources.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
let folder: Awaited<ReturnType<typeof temporaryFolder>> | undefined;
let sources = '';

test.serial.before('extract the release', async () => {
  if (!history.isPresent) return;
  folder = await temporaryFolder();
  linkPackages(folder.path);
  sources = join(folder.path, release.version);
  await extract(['src'], sources);
});
test.after.always(async () => await folder?.[Symbol.asyncDispose]());

testRequiring(history).serial(
  `every entry point declares what ${release.version} declared, but for the accepted breaks`,
  (t) => {
    t.deepEqual(breakProblems('declarations', breaksSince(sources), acceptedBreaks), []);
  },
);

testRequiring(history).serial(
  'the check fails when a field of an event is renamed, or a status gains a required one',
  (t) => {
    const events = project.addSourceFileAtPath(join(root, 'dist/src/raft/events.d.ts'));
    const text = events.getFullText();
    t.teardown(() => void events.replaceWithText(text));
    events.replaceWithText(text.replace('readonly sharedSilentMs', 'readonly renamedMs'));
    const status = project.addSourceFileAtPath(join(root, 'dist/src/replica/status.d.ts'));
    const added = status.getInterfaceOrThrow('ReplicaStatus').addProperty({ name: 'added', type: 'number' });
    t.teardown(() => added.remove());
    const breaks = breakProblems('declarations', breaksSince(sources), acceptedBreaks).join('\n');
    t.regex(breaks, /\(\w+\)\.sharedSilentMs is gone/u);
    t.regex(breaks, /\.added is new and required/u);
  },
);

// A type that gains a key breaks a program that uses its `keyof` to index another, although neither has lost anything.
test.serial('regression: the options that a replica shares with a cluster have the same keys', (t) => {
  const user = project.createSourceFile(
    join(root, 'dist/shared-keys.ts'),
    `import type { ClusterOptions as C, ReplicaOptions as R, Rules } from './src/index.js';
    type Lacking = { [K in keyof C & keyof R]: Exclude<keyof NonNullable<C[K]>, keyof NonNullable<R[K]>> };
    export const none = (key: Lacking[keyof Lacking]): never => key;
    export const rule = (options: C | R, name: keyof Rules) => options.rules?.[name];`,
  );
  const errors = project.getProgram().getSemanticDiagnostics(user);
  t.is(project.formatDiagnosticsWithColorAndContext(errors), '');
});

test('comlink is pinned to one version', (t) => {
  // Its private messages are part of the protocol between replicas.
  t.regex(
    JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).dependencies.comlink,
    /^\d+\.\d+\.\d+$/u,
  );
});

/** The old and the new declarations, a program that uses the old ones, and the expected break. */
type Change = readonly [before: string, after: string, use: string, expected: string | null];

const changes: readonly Change[] = [
  ['export const a = 1', 'export const b = 1', 'm.a', 'a is gone'],
  ['export class A {}', 'export interface A {}', 'new m.A()', 'A is gone'],
  ['export interface O { a?: 1 }', 'export interface O { b?: 1 }', '(o: m.O) => o.a', 'O.a is gone'],
  [
    "export type C = 'a' | 'b'",
    "export type C = 'a' | 'c'",
    "(c: m.C) => c === 'b'",
    'C has changed from "b" to "a"',
  ],
  [
    "export type E = { type: 'a' } | { type: 'b' }",
    "export type E = { type: 'a' } | { type: 'c' }",
    "(e: m.E) => e.type === 'b'",
    'E(b) is gone',
  ],
  [
    'export function f(): Promise<{ n: number }[]>',
    'export function f(): Promise<{ n: number | null }[]>',
    'm.f().then((all) => all.map(({ n }) => n + 1))',
    'f()[][].n can now be null',
  ],
  ['export function f(a: 1): void', 'export function f(a: 1, b: 2): void', 'm.f(1)', 'f(b) is now required'],
  ['export function f(a?: 1): void', 'export function f(): void', 'm.f(1)', 'f(a) is gone'],
  [
    'export function f(a: string | number): void',
    'export function f(a: number): void',
    "m.f('')",
    'f(a) no longer includes string',
  ],
  [
    'export function f(o: { a?: 1 }): void',
    'export function f(o: { a?: 1; b: 2 }): void',
    'm.f({})',
    'f(o).b is new and required',
  ],
  [
    'export function f(id: string): void',
    'export function f(id: string & { brand: 1 }): void',
    "m.f('n1')",
    'f(id) has changed from string to string & { brand: 1; }',
  ],
  [
    'export function on(f: (n: number) => void): void',
    'export function on(f: (n?: number) => void): void',
    'm.on((n) => n + 1)',
    'on(f)(n) can now be undefined',
  ],
  [
    'export interface R { on: (a: 1) => void }',
    'export interface R { on: (a: 1, b: 2) => void }',
    '(r: m.R) => r.on(1)',
    'R.on(b) is now required',
  ],
  [
    'export function f(o: { a?: 1 }): void',
    'export function f(o: { a?: 1 } | 1[]): void',
    '(o: Parameters<typeof m.f>[0]) => o.a',
    'Parameters<f>[0].a is gone',
  ],
  [
    "export function f(): { type: 'a'; n?: 1 }",
    "export function f(o?: 1): { type: 'a'; n?: 1; more?: 2 } | { type: 'b' }",
    "[m.f()].map((e) => e.type === 'a' && e.n)",
    null,
  ],
  [
    'export interface R { a: 1 } export function get(): R; export function put(r: R): void',
    'export interface R { a: 1; b?: 2 } export function get(): R; export function put(r: R | null): void',
    'm.put(m.get())',
    null,
  ],
];

const changesForFakes: readonly Change[] = [
  [
    'export interface S { a: 1 }',
    'export interface S { a: 1; b: 2 }',
    '{ a: 1 } satisfies m.S',
    'S.b is new and required',
  ],
  ['export interface S { a?: 1 }', 'export interface S { a: 1 }', '{} satisfies m.S', 'S.a is now required'],
  [
    'export interface S { a: 1 }',
    'export interface S { a: 1; f(): void }',
    '{ a: 1 } satisfies m.S',
    'S.f is new and required',
  ],
  [
    'export interface S { all: { a: 1 }[] | null }',
    'export interface S { all: { a: 1; b: 2 }[] | null }',
    '{ all: [{ a: 1 }] } satisfies m.S',
    'S.all[].b is new and required',
  ],
  [
    "export type E = { type: 'a' } | { type: 'b' }",
    "export type E = { type: 'a'; n: 1 } | { type: 'b' }",
    "{ type: 'a' } satisfies m.E",
    'E(a).n is new and required',
  ],
  [
    "export type R = Record<'a', 1>",
    "export type R = Record<'a' | 'b', 1>",
    '{ a: 1 } satisfies m.R',
    'R.b is new and required',
  ],
  [
    'export function f(): Promise<{ a: 1 }>',
    'export function f(): Promise<{ a: 1; b: 2 }>',
    '{ a: 1 } satisfies Awaited<ReturnType<typeof m.f>>',
    'f()[].b is new and required',
  ],
  [
    'export interface S { a: 1 }',
    'export interface S { a: 1; b?: { c: 2 } }',
    '{ a: 1 } satisfies m.S',
    null,
  ],
  [
    "export type E = { type: 'a' }",
    "export type E = { type: 'a' } | { type: 'b'; n: 1 }",
    "{ type: 'a' } satisfies m.E",
    null,
  ],
  ['export class C { #private }', 'export class C { #private; f(): void }', 'new m.C()', null],
];

test('the check reports a change if, and only if, the compiler then refuses a program', (t) => {
  checkChanges(t, changes);
});

test('regression: the check reports a required field that a typed fake lacks', (t) => {
  checkChanges(t, changesForFakes);
});

function checkChanges(t: ExecutionContext, rows: readonly Change[]): void {
  const small = new Project({
    compilerOptions: { ...compilerOptions, types: [] },
    useInMemoryFileSystem: true,
  });
  const users = rows.map(([before, after, use], at) =>
    Object.entries({ before, after }).map(([side, text]) => {
      small.createSourceFile(`/${side}${at}.d.ts`, text);
      return small.createSourceFile(
        `/use-${side}${at}.ts`,
        `import * as m from './${side}${at}.js'; void (${use});`,
      );
    }),
  );
  const program = small.getProgram().compilerObject;
  for (const [at, [, after, , expected]] of rows.entries()) {
    const compiles = users[at]?.map((user) => program.getSemanticDiagnostics(user.compilerNode).length === 0);
    t.deepEqual(compiles, [true, expected === null], after);
    const breaks = declarationBreaks(program, `/before${at}.d.ts`, `/after${at}.d.ts`);
    t.deepEqual(breaks, expected === null ? [] : [expected], after);
  }
}
