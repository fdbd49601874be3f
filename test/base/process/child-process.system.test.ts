/** Tests what child processes do to the terminal and to a relative temporary folder. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const urlOf = (path: string): string => new URL(`../../../${path}`, import.meta.url).href;

testRequiring('linux', { program: 'script' })(
  'a node process and a load process leave the terminal as it is, however they end',
  async (t) => {
    await using folder = await temporaryFolder();
    const script = `
      import { execSync, spawn } from 'node:child_process';
      import { once } from 'node:events';
      import { fileURLToPath } from 'node:url';
      const node = ['${urlOf('workers/node-process.js')}'];
      const load = ['${urlOf('workers/neighbour.js')}', '{"type":"spawn"}'];
      const ends = [
        [node, (child) => child.disconnect()],
        [node, (child) => child.kill('SIGTERM') && child.disconnect()],
        [node, (child) => child.kill('SIGINT') && child.disconnect()],
        [node, (child) => child.send({ type: 'start', settings: null })],
        [load, (child) => child.stdin.end()],
      ];
      // The hook reports when the entry point has run.
      const hook = 'data:text/javascript,process.on("newListener",(e)=>e=="exit"&&setImmediate(()=>process.send(1)))';
      for (const [[url, ...args], end] of ends) {
        process.stdin.setRawMode(false);
        const child = spawn(process.execPath, ['--import', hook, fileURLToPath(url), ...args], { stdio: ['pipe', 1, 2, 'ipc'] });
        await once(child, 'message');
        process.stdin.setRawMode(true);
        end(child);
        await once(child, 'exit');
        console.log(/-icanon/.test(execSync('stty -a', { stdio: [0, 'pipe'] })) ? 'mode=raw' : 'mode=reset');
      }`;
    writeFileSync(join(folder.path, 'script.mjs'), script);
    const { stdout } = spawnSync('script', ['-qec', `"${process.execPath}" script.mjs`, '/dev/null'], {
      cwd: folder.path,
      encoding: 'utf8',
      timeout: 60_000,
    });
    t.deepEqual(
      stdout.match(/mode=\w+/gu),
      Array.from({ length: 5 }, () => 'mode=raw'),
      stdout,
    );
    t.regex(stdout, /TypeError/u);
  },
);

for (const end of ["process.kill(process.pid, 'SIGKILL')", 'await cluster.stop()'])
  testRequiring('posix')(`a relative TMPDIR is emptied after chdir and ${end}`, async (t) => {
    await using folder = await temporaryFolder();
    mkdirSync(join(folder.path, 'scratch'));
    const script = `import { Cluster } from '${urlOf('src/index.js')}';
      const cluster = await Cluster.start({ nodes: 1, placement: 'processes' });
      process.chdir('..');
      await cluster.propose(1);
      process.stdout.write('ran');
      ${end};`;
    // The call returns when the watchdog has closed the output.
    const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
      cwd: folder.path,
      env: { ...process.env, TMPDIR: 'scratch' },
      encoding: 'utf8',
    });
    t.deepEqual([stdout, readdirSync(join(folder.path, 'scratch'))], ['ran', []]);
  });
