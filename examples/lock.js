// @ts-check
/** A lock service with fencing tokens. Run `node examples/lock.js [simulation]` after `npm install && npm run build`. */
import { existsSync, realpathSync } from 'node:fs';
import { Cluster } from 'electorate';

/**
 * The state machine. Each grant has a higher fencing token than the last. It does not use the wall clock,
 * because client clocks differ.
 */
export default class Lock {
  #state = { token: 0, isHeld: false };

  /** @param {{ lock: true } | { unlock: number }} command */
  apply(command) {
    const state = this.#state;
    const isGranted = 'lock' in command && !state.isHeld;
    if (isGranted) this.#state = { token: state.token + 1, isHeld: true };
    // Check the token, so that a late unlock cannot release the next holder's lock.
    if ('unlock' in command && command.unlock === state.token) this.#state = { ...state, isHeld: false };
    return { isGranted, token: this.#state.token };
  }

  snapshot = () => this.#state;
  restore = (/** @type {any} */ snapshot) => void (this.#state = snapshot);
}

/**
 * Acquires the lock and resolves with its fencing token. The holder may have died, so a client that sees the
 * same grant for `patienceMs` on its own monotonic clock releases that grant. Choose a timeout longer than
 * any work done under the lock.
 *
 * @param {Cluster<Lock>} cluster
 */
export async function lock(cluster, patienceMs = 1_000) {
  let seen = { token: 0, sinceMs: 0 };
  for (;;) {
    const { isGranted, token } = (await cluster.propose({ lock: true })).result;
    if (isGranted) return token;
    if (token !== seen.token) seen = { token, sinceMs: cluster.now() };
    if (cluster.now() - seen.sinceMs >= patienceMs) await cluster.propose({ unlock: token });
    else await cluster.sleep(20);
  }
}

/** @param {any} engine `'threads'` by default, or `'simulation'`. */
async function demo(engine) {
  /** @type {Cluster<Lock>} */
  const cluster = await Cluster.start({ engine, nodes: 3, stateMachine: import.meta.url });
  // The protected resource rejects any token lower than the highest one it has seen.
  const account = { balance: 0, token: 0 };
  const enter = (token) => token === (account.token = Math.max(account.token, token));
  const deposit = async () => {
    const token = await lock(cluster);
    if (!enter(token)) return await deposit();
    const { balance } = account;
    await cluster.sleep(2);
    if (!enter(token)) return await deposit();
    account.balance = balance + 1;
    if (account.balance === 10) await cluster.crash(id);
    await cluster.propose({ unlock: token });
  };

  const anna = await lock(cluster);
  const { id } = await cluster.waitForLeader();
  console.log(`Anna acquires the lock with fencing token ${anna}, then stalls`);
  console.log(`Twenty other clients deposit 1 each. Halfway through, leader ${id} crashes`);
  await Promise.all(Array.from({ length: 20 }, deposit));
  console.log(`The balance is ${account.balance}`);
  console.log(
    `Anna resumes and is ${enter(anna) ? 'admitted' : `rejected: the account has seen token ${account.token}`}`,
  );
  await cluster.stop();
}

// The nodes import this file too, so only the main script runs the demo. A top-level `await` would block their import.
const isThisFile = (path) => existsSync(path) && realpathSync(path) === import.meta.filename;
if ([`${process.argv[1]}`, `${process.argv[1]}.js`].some(isThisFile)) void demo(process.argv[2]);
