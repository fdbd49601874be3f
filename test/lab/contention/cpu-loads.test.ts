/** Tests how a CPU load combines its own times with the waits of the nodes. */
import { cpuLoad } from '../../../src/lab/contention/cpu-loads.js';
import type { LoadContext } from '../../../src/lab/contention/load-generator.js';
import { testRequiring } from '../../support/requirements.js';
import { idlePressure } from './idle-pressure.js';

testRequiring('/proc')(
  'regression: a load that keeps their CPUs busy counts, although idle nodes hardly wait',
  async (t) => {
    for (const [ranMs, hasOtherCpus, exerted] of [
      [Infinity, false, true],
      [Infinity, true, false],
      [0, false, false],
    ] as const) {
      const times = () => ({ ranMs, waitedMs: 0 });
      const generator = cpuLoad(
        async () => ({
          count: 1024,
          isLowered: false,
          deaths: [],
          times,
          cpuMs: () => 0,
          end: async () => {},
        }),
        { refusal: async () => null, substitute: 'none' },
      );
      if (!('begin' in generator)) return t.fail('the load has no `begin`');
      await (await generator.begin({} as LoadContext)).end();
      t.like(generator.evaluate({ ...idlePressure, hasOtherCpus }), { exerted, keptCpusBusy: exerted });
    }
  },
);
