/** The arguments that the methods of a cluster accept. */
import type { Signature } from '../base/options/arguments.js';
import { limits } from '../runtime/client/call-options.js';

const undoneBy = (call: string): Record<string, string> => ({
  forMs: `call \`cluster.sleep(ms)\` and then \`cluster.${call}\``,
});

export const clusterSignatures: Readonly<Record<string, Signature>> = {
  node: { parameters: ['id'], isSynchronous: true },
  now: { parameters: [], isSynchronous: true },
  status: { parameters: [limits] },
  subscribe: { parameters: ['listener'], isSynchronous: true },
  stop: {
    parameters: [],
    surplusHint:
      'this call stops every node; to stop one, call `cluster.crash(id)` or `cluster.shutDown(id)`; as a callback, pass `() => cluster.stop()`',
  },

  waitForLeader: { parameters: [['afterTerm', ...limits]] },
  waitFor: { parameters: ['match', ['node', 'where', ...limits]] },
  settle: { parameters: [limits] },
  sleep: { parameters: ['ms', limits] },

  propose: { parameters: ['value', ['retry', ...limits]] },
  read: {
    parameters: ['query', limits],
    hints: { consistency: 'for a local read, call `cluster.node(id).read`' },
  },

  campaign: { parameters: ['id', limits] },
  transferLeadership: { parameters: ['to', limits] },
  changeMembers: { parameters: [['voters', 'learners'], limits] },
  addNode: { parameters: ['id', ['learner', ...limits]] },
  removeNode: { parameters: ['id', limits] },
  replaceNode: { parameters: ['id', 'by', limits] },

  crash: { parameters: ['id'], hints: undoneBy('restart(id)') },
  shutDown: { parameters: ['id', limits], hints: undoneBy('restart(id)') },
  restart: { parameters: ['id', limits] },
  hang: { parameters: ['id'], hints: undoneBy('resume(id)') },
  resume: { parameters: ['id'] },
  isolate: { parameters: ['id', ['direction']], shorthand: 'string', hints: undoneBy('heal(fault)') },
  partition: { parameters: ['groups', ['mode']], hints: undoneBy('heal(fault)') },
  cut: { parameters: ['a', 'b', ['oneWay']], hints: undoneBy('heal(fault)') },
  setLink: { parameters: ['from', 'to', 'policy', ['mode']], hints: undoneBy('heal(fault)') },
  stallDisk: { parameters: ['id', ['forMs']], shorthand: 'number' },
  slowDisk: { parameters: ['id', 'delay', ['termsToo']], hints: undoneBy('heal(fault)') },
  burden: { parameters: ['id', 'burden'] },
  heal: { parameters: ['target'] },
};
