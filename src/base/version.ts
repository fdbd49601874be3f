/**
 * The version and description in `package.json`. Results record the version, because measurements apply only to one
 * build. They are repeated here because an application's bundle cannot find that file. A test keeps them equal.
 */
export const manifest: { readonly version: string; readonly description: string } = {
  version: '4.0.0',
  description:
    'Raft on Node.js worker threads: benchmark election latency, spawn a local cluster from a script, and stress-test it under CPU contention.',
};
