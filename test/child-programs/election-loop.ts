/**
 * Runs elections in a loop: each leader is crashed as soon as it is ready, and restarted once the next one is ready.
 * Prints one line per event. Usage: `election-loop.js DATA_DIR VOTE_LOG [ELECTIONS]`, which exits after that many
 * elections.
 */
import { Cluster } from '../../src/index.js';

const [dataDir, voteLog, elections = 'Infinity'] = process.argv.slice(2);

const cluster = await Cluster.start({
  dataDir,
  voteLog,
  electionTimeoutMs: 20,
  electionJitterMs: 20,
  heartbeatMs: 5,
  seed: process.pid,
});
cluster.subscribe((event) => process.stdout.write(`${event.type} ${event.node ?? ''}\n`));
for (let election = 0; election < Number(elections); election += 1) {
  const { id } = await cluster.waitForLeader();
  await cluster.crash(id);
  await cluster.waitForLeader();
  await cluster.restart(id);
}
await cluster.stop();
