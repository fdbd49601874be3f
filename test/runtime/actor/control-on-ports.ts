/** A node's `Control` without the rest of the node. */
import { Control } from '../../../src/runtime/actor/control.js';
import { serveClient } from '../../../src/runtime/actor/port-host.js';

export function controlOn(
  loop: ConstructorParameters<typeof Control>[0],
  ports: Parameters<typeof serveClient>[1],
  controlled: Omit<ConstructorParameters<typeof Control>[1], 'post'>,
): Control {
  const control = new Control(loop, {
    ...controlled,
    post: (replies) => ports.requestPort.postMessage(replies),
  });
  serveClient(control, ports);
  return control;
}
