/**
 * Declares tests that cannot run on every machine. A test whose need is not met is skipped, with the reason in its
 * title. With `REQUIRE_TOOLS=true`, which `.ci/run` sets, a missing program fails the test instead.
 */
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';

/** Properties of the machine or the user, which no installation can provide. */
type Trait = 'root' | 'an ordinary user' | 'linux' | 'posix' | '/proc' | '/dev/full';

/** Optional tools, which `.ci/run` installs. */
type Tool = 'chromium' | 'etcd' | 'strace' | 'prometheus' | 'zookeeper';

const traits: Record<Trait, () => boolean> = {
  root: () => process.getuid?.() === 0,
  'an ordinary user': () => process.getuid !== undefined && process.getuid() !== 0,
  linux: () => process.platform === 'linux',
  /** Signals, process groups, file modes, symbolic links and `sh`: every system but Windows. */
  posix: () => process.platform !== 'win32',
  // Wine shows these files of its host.
  '/proc': () => traits.posix() && existsSync('/proc/self/stat'),
  '/dev/full': () => traits.posix() && existsSync('/dev/full'),
};

const tools: Record<Tool, () => boolean> = {
  chromium: () => findChromium() !== null,
  /** Older distributions ship an etcd before 3.4, which lacks the HTTP API that the benchmark uses. */
  etcd: () =>
    /^etcd Version: (?!3\.[0-3]\.)/u.test(spawnSync('etcd', ['--version']).stdout?.toString() ?? ''),
  strace: () => findProgram('strace') !== null,
  prometheus: () => findProgram('prometheus') !== null && findProgram('promtool') !== null,
  /** Debian's `libzookeeper-java` has jars, but no program. */
  zookeeper: () => findProgram('java') !== null && existsSync('/usr/share/java/zookeeper.jar'),
};

/**
 * What a test needs: a trait, a tool, any other program on the `PATH`, or a trait that the test file probes itself, as
 * in `{ trait: 'user namespaces', isPresent }`.
 */
export type Need =
  | Trait
  | Tool
  | { readonly program: string }
  | { readonly trait: string; readonly isPresent: boolean };

type Declare = (title: string, run: (t: ExecutionContext) => unknown) => void;

/**
 * Returns a replacement for AVA's `test` and `test.serial`. The first unmet need decides, so list traits before
 * programs.
 *
 * @example testRequiring('linux', 'strace').serial('a vote is flushed', async (t) => { … });
 */
export function testRequiring(...needs: readonly Need[]): Declare & { readonly serial: Declare } {
  const unmet = needs.find((need) => !isMet(need));
  const declareWith =
    (declare: typeof test | typeof test.serial): Declare =>
    (title, run) => {
      if (unmet === undefined) declare(title, run as (t: ExecutionContext) => void);
      else if (isTool(unmet) && process.env['REQUIRE_TOOLS'] === 'true')
        declare(title, (t) => t.fail(`This test needs ${nameOf(unmet)}, and REQUIRE_TOOLS forbids a skip`));
      else declare.skip(`${title} (needs ${nameOf(unmet)})`, () => {});
    };
  return Object.assign(declareWith(test), { serial: declareWith(test.serial) });
}

/** Returns the path of a Chromium or Chrome on the `PATH`, or null. */
export function findChromium(): string | null {
  return findProgram('chromium') ?? findProgram('chromium-browser') ?? findProgram('google-chrome');
}

/** Returns the path of an executable file on the `PATH`, or null. */
export function findProgram(name: string): string | null {
  const file = process.platform === 'win32' ? `${name}.exe` : name;
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, file)).find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function isMet(need: Need): boolean {
  if (typeof need === 'string') return { ...traits, ...tools }[need]();
  return 'program' in need ? findProgram(need.program) !== null : need.isPresent;
}

function isTool(need: Need): boolean {
  return typeof need === 'string' ? need in tools : 'program' in need;
}

function nameOf(need: Need): string {
  if (typeof need === 'string') return need;
  return 'program' in need ? need.program : need.trait;
}
