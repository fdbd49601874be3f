/** The tools that the `start` of an adapter receives. They refuse an argument that they cannot use. */
import { checkMethods, isSignal } from '../../base/options/arguments.js';
import { checkOption, checkValue } from '../../base/options/option-table.js';
import type { Loopback } from './loopback.js';
import type { Processes } from './processes.js';
import type { SystemTools } from './system.js';

/** Creates the tools for one group of processes. */
export function toolsOf(
  processes: Pick<Processes, 'folder' | 'run'>,
  loopback: Pick<Loopback, 'freePort' | 'post'>,
): SystemTools {
  const tools: SystemTools = {
    folder: processes.folder,
    freePort: () => loopback.freePort(),
    async run(name, program, args, env = {}) {
      checkValue('name', { type: 'text' }, name);
      checkValue('program', { type: 'text' }, program);
      checkOption('args', args, args === undefined || Array.isArray(args), 'to be a list');
      const isFlat =
        typeof env === 'object' && Object.values({ ...env }).every((value) => Object(value) !== value);
      // The values may be secret, so the error shows only the type.
      checkOption('env', typeof env, isFlat, 'to map names to strings');
      await processes.run(name, { program, args, env });
    },
    async post(port, path, body, signal) {
      checkOption('port', port, /^\d+$/u.test(String(port)), 'to be a port number');
      checkValue('path', { type: 'text' }, path);
      checkOption('signal', signal, isSignal(signal), 'to be an AbortSignal');
      return await loopback.post(port, path, body, signal);
    },
  };
  // `freePort` is left out, so that `Array.from({ length: 3 }, freePort)` works.
  return checkMethods('tools', tools, {
    run: { parameters: ['name', 'program', 'args', 'env'] },
    post: { parameters: ['port', 'path', 'body', 'signal'] },
  });
}
