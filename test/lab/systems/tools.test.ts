/** The tools of an adapter refuse a wrong argument before they start or send anything. */
import test from 'ava';
import { toolsOf } from '../../../src/lab/systems/tools.js';

test('the tools of an adapter refuse a mistyped call', async (t) => {
  const calls: unknown[] = [];
  const note = async (...values: unknown[]): Promise<void> => void calls.push(values);
  const tools = toolsOf({ folder: '', run: note }, { freePort: async () => 1, post: note });
  const { signal } = new AbortController();
  for (const [method, ...values] of [
    ['run', 1, 'node', []],
    ['run', 'n1', ['node'], []],
    ['run', 'n1', 'node', 'main.js'],
    ['run', 'n1', 'node', [], { env: { A: '1' } }],
    ['run', 'n1', 'node', [], {}, { cwd: '.' }],
    ['post', undefined, '/', {}, signal],
    ['post', 1, {}, {}, signal],
    ['post', 1, '/', signal],
    ['post', 1, '/', {}, signal, { headers: {} }],
  ] as const)
    await t.throwsAsync(Reflect.apply(tools[method], tools, values), { code: 'invalidOption' });
  t.deepEqual(calls, []);

  await tools.run('n1', 'node', ['main.js'], { A: '1' });
  await tools.post(1, '/', {}, signal);
  t.is(calls.length, 2);
  t.deepEqual(await Promise.all(Array.from({ length: 2 }, tools.freePort)), [1, 1]);
});
