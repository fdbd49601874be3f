// @ts-check
/**
 * A job queue that tolerates worker failures. Run `node examples/queue.js [simulation]` after `npm install && npm run
 * build`.
 */
import { existsSync, realpathSync } from 'node:fs';
import { Cluster } from 'electorate';

/**
 * The state machine. Jobs run at least once, so they must be idempotent: a worker that seems dead may only be
 * slow, or may have died just before reporting `done`. The queue does not use the wall clock, because worker
 * clocks differ.
 */
export default class Queue {
  /**
   * The unfinished jobs, in order. A job gets a new ticket each time a worker takes it. Ticket 0 means that
   * it is waiting.
   */
  #jobs = /** @type {{ id: number, name: string, ticket: number }[]} */ ([]);
  #lastNumber = 0;

  /** @param {{ add: string } | { take: { overdue: number[] } } | { done: number }} command */
  apply(command) {
    if ('add' in command) {
      this.#jobs.push({ id: ++this.#lastNumber, name: command.add, ticket: 0 });
    } else if ('done' in command) {
      this.#jobs = this.#jobs.filter(({ id }) => id !== command.done);
    } else {
      const job = this.#jobs.find(({ ticket }) => ticket === 0 || command.take.overdue.includes(ticket));
      if (job === undefined) return;
      job.ticket = ++this.#lastNumber;
      return { ...job };
    }
  }

  query = () => ({
    left: this.#jobs.length,
    tickets: this.#jobs.map(({ ticket }) => ticket).filter(Boolean),
  });
  snapshot = () => [this.#lastNumber, this.#jobs];
  restore = (/** @type {any} */ snapshot) => void ([this.#lastNumber, this.#jobs] = snapshot);
}

/**
 * Runs jobs until none is left. A worker that sees the same ticket for `patienceMs` on its own monotonic
 * clock takes that job over. Choose a timeout longer than any job.
 *
 * @param {Cluster<Queue>} cluster
 * @param {(name: string) => unknown} run
 */
export async function work(cluster, run, patienceMs = 1_000) {
  let seenSinceMs = new Map();
  for (;;) {
    const { left, tickets } = await cluster.read(null);
    if (left === 0) return;
    const nowMs = cluster.now();
    seenSinceMs = new Map(tickets.map((ticket) => [ticket, seenSinceMs.get(ticket) ?? nowMs]));
    const overdue = tickets.filter((ticket) => nowMs - seenSinceMs.get(ticket) >= patienceMs);
    const { result: job } = await cluster.propose({ take: { overdue } });
    if (job === undefined) {
      await cluster.sleep(20);
    } else {
      await run(job.name);
      await cluster.propose({ done: job.id });
    }
  }
}

/** @param {any} engine `'threads'` by default, or `'simulation'`. */
async function demo(engine) {
  /** @type {Cluster<Queue>} */
  const cluster = await Cluster.start({ engine, nodes: 3, stateMachine: import.meta.url });
  const done = new Map();
  const workAs = (worker) =>
    work(cluster, async (name) => {
      if (done.has(name)) return;
      done.set(name, worker);
      if (done.size === 100) await cluster.crash(id);
    });

  await Promise.all(Array.from({ length: 200 }, (_, at) => cluster.propose({ add: `job ${at + 1}` })));
  const { id } = await cluster.waitForLeader();
  console.log(`200 jobs are queued for three workers. Halfway through, leader ${id} crashes`);
  const { result: lost } = await cluster.propose({ take: { overdue: [] } });
  console.log(`Anna takes ${lost?.name} and dies`);
  await Promise.all(['Ben', 'Cleo'].map(workAs));
  console.log(`${done.get(lost?.name)} took over her job`);
  console.log(`${done.size} jobs done, ${(await cluster.read(null)).left} left`);
  await cluster.stop();
}

// The nodes import this file too, so only the main script runs the demo. A top-level `await` would block their import.
const isThisFile = (path) => existsSync(path) && realpathSync(path) === import.meta.filename;
if ([`${process.argv[1]}`, `${process.argv[1]}.js`].some(isThisFile)) void demo(process.argv[2]);
