/** @type {import('electorate/system').System} */
export default {
  name: 'my service',
  writes: 'leader', // Followers refuse writes.
  describe: ({ electionTimeoutMs }) => `a timeout of ${electionTimeoutMs} ms`,
  async start({ ids, electionTimeoutMs }, { folder, freePort, run, post }) {
    const ports = {};
    for (const id of ids) ports[id] = await freePort();
    const peers = ids.map((id) => `127.0.0.1:${ports[id]}`).join(',');
    for (const id of ids)
      await run(id, process.execPath, [
        `${import.meta.dirname}/server.js`,
        `--port=${ports[id]}`,
        `--peers=${peers}`,
        `--data=${folder}/${id}`,
        `--timeout=${electionTimeoutMs}`,
      ]);
    return {
      leads: async (id, signal) => (await post(ports[id], '/leads', {}, signal)) === true,
      write: (id, signal) => post(ports[id], '/write', { hello: 'world' }, signal),
    };
  },
};
