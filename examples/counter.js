// @ts-check
/**
 * A replicated counter that survives a leader crash. Run `node examples/counter.js [simulation]` after `npm install && npm
 * run build`.
 */
import { existsSync, realpathSync } from 'node:fs';
import { Cluster, ElectorateError } from 'electorate';

/** The state machine. Each node has its own instance and applies the same commands in the same order. */
export default class Counter {
  #value = 0;

  /** @param {{ add: number }} command */
  apply({ add }) {
    this.#value += add;
    return this.#value;
  }

  query() {
    return this.#value;
  }

  snapshot() {
    return this.#value;
  }

  /** @param {unknown} snapshot */
  restore(snapshot) {
    this.#value = Number(snapshot);
  }
}

/** @param {any} engine `'threads'` by default, or `'simulation'`. */
async function demo(engine) {
  /** @type {Cluster<Counter>} */
  const cluster = await Cluster.start({ engine, nodes: 3, stateMachine: import.meta.url });
  const answers = { counted: 0, unknown: 0 };
  const client = async () => {
    for (let time = 0; time < 50; time += 1) {
      try {
        await cluster.propose({ add: 1 });
        answers.counted += 1;
        if (answers.counted === 250) await cluster.crash(id);
      } catch (error) {
        // The leader crashed while this proposal was in flight, so it may or may not have been committed.
        if (!(error instanceof ElectorateError) || error.code !== 'outcomeUnknown') throw error;
        answers.unknown += 1;
      }
    }
  };

  const { id } = await cluster.waitForLeader();
  console.log(`Ten clients count to 500. Halfway through, leader ${id} crashes`);
  await Promise.all(Array.from({ length: 10 }, client));
  console.log(`${(await cluster.waitForLeader()).id} is the new leader`);
  console.log(`${answers.counted} increments acknowledged, ${answers.unknown} with unknown outcome`);
  console.log(`Counter value: ${await cluster.read(null)}`);
  await cluster.stop();
}

// The nodes import this file too, so only the main script runs the demo. A top-level `await` would block their import.
const isThisFile = (path) => existsSync(path) && realpathSync(path) === import.meta.filename;
if ([`${process.argv[1]}`, `${process.argv[1]}.js`].some(isThisFile)) void demo(process.argv[2]);
