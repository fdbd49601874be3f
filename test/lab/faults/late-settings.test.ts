import test from 'ava';
import { InjectedSettings } from '../../../src/lab/faults/injected-settings.js';
import { resolveCell } from '../../../src/lab/run/options/cell.js';

test('regression: a case waits for a script whose next call is just behind each status call', async (t) => {
  const script = [
    ['n1', 'n2'],
    ['n2', 'n1'],
  ];
  const policies: unknown[] = [];
  let listener: ((event: unknown) => void) | undefined;
  let calls = 0;
  const cluster = {
    nodeIds: ['n1', 'n2'],
    subscribe(given: typeof listener) {
      listener = given;
      return () => {};
    },
    async status() {
      calls += 1;
      const [from, to] = (calls % 2 === 0 ? script.shift() : undefined) ?? [];
      if (from !== undefined) listener?.({ type: 'linkSet', from, to, policy: { duplication: 0.01 } });
    },
    setLink: async (_from: string, _to: string, { loss }: { loss: number }) =>
      void policies.push({ loss, laterCalls: script.length }),
  };
  using settings = new InjectedSettings(cluster as never);
  await settings.addCase(resolveCell({ linkLoss: 0.1 }), new AbortController().signal);
  const last = { loss: 0.1, laterCalls: 0 };
  t.deepEqual(policies, [last, last]);
});
