/**
 * `.ci/paused` imitates an overloaded host, whose pauses come without a signal. This module hides its SIGCONT from a
 * test's process, where an experiment would take it for the end of a Ctrl-Z and repeat its turn.
 */
const { emit } = process;
// Node.js passes arguments with a real signal. A test's own `process.emit('SIGCONT')` has none.
process.emit = ((...args: unknown[]): boolean =>
  args[0] === 'SIGCONT' && args.length > 1 ? false : Reflect.apply(emit, process, args)) as typeof emit;
