/** Keeps out code that hides a test which did not run, or that works only on the machine of its author. */
import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';

const root = new URL('../../../', import.meta.url);
const exempt = new Set(['test/project/portability.lint.test.ts', 'test/support/requirements.ts']);

const sources = ['bench', 'src', 'test', 'tools', 'workers']
  .flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' }).map(
      (name) => `${folder}/${name.replaceAll('\\', '/')}`,
    ),
  )
  .filter((path) => path.endsWith('.ts') && !exempt.has(path))
  .map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') }));

const rules: readonly { title: string; within: RegExp; pattern: RegExp; samples: readonly string[] }[] = [
  {
    title: 'a test is left out only through `testRequiring`',
    within: /^test\//u,
    pattern:
      /\bt\.pass\(\s*['"`]|\breturn t\.(?:log|pass)\(|\bt\.log\(.*\);\s*return;|\btest(?:\.serial)?\.(?:skip|only)\b/u,
    samples: [
      "t.pass('no browser');",
      "return t.log('skipped');",
      "t.log('no ids');\n return;",
      'test.skip',
      'test.only',
    ],
  },
  {
    title: 'no test returns early, or is declared, depending on the platform or the user',
    within: /\.test\.ts$/u,
    pattern:
      /\bif \(.*(?:process\.platform|process\.getuid|isLinux|isRoot).*\)\s*\{?\s*(?:return\b|test[.(])|^if \(.*(?:process\.platform|process\.getuid|spawnSync)/mu,
    samples: ['  if (!isLinux) return;', "if (process.platform === 'linux') {\n  // Why.\n  test("],
  },
  {
    title: 'no file path is taken from `URL.pathname`, which encodes spaces',
    within: /./u,
    pattern: /import\.meta\.(?:url|resolve\([^)]*\)),?\s*\)\.pathname/u,
    samples: ["new URL('a.js', import.meta.url).pathname"],
  },
  {
    title: '`ps` gets no long options, which macOS lacks',
    within: /./u,
    pattern: /'ps',\s*\[[^\]]*'--/u,
    samples: ["execFile('ps', ['-o', 'args=', '--ppid', '1'])"],
  },
];

for (const { title, within, pattern, samples } of rules) {
  test(title, (t) => {
    for (const sample of samples) t.regex(sample, pattern);
    const files = sources.filter(({ path }) => within.test(path));
    t.true(files.length > 100);
    t.deepEqual(
      files.flatMap(({ path, text }) => pattern.exec(text)?.map((found) => `${path}: ${found}`) ?? []),
      [],
    );
  });
}
