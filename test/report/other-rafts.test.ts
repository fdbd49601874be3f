/**
 * Checks the election latency that `advise` predicts for other Raft implementations against models of their timers. The
 * rules were read in 2026 from etcd (`raft.go` of etcd-io/raft), hashicorp/raft (`raft.go`, `util.go`,
 * `replication.go`) and SOFAJRaft (`NodeImpl.java`, `RepeatedTimer.java`).
 */
import test from 'ava';
import { createRandom, drawBetween } from '../../src/raft/random.js';
import { latencyInTimeouts } from '../../src/report/experiments/advise.js';

/** The followers of a crashed leader. Times are in election timeouts since the crash. */
interface Followers {
  /** When each follower first campaigns. */
  readonly stands: readonly number[];
  /** When each follower starts granting votes. */
  readonly votes: readonly number[];
  /** Draws the backoff after a failed round. */
  readonly retry: () => number;
}

const random = createRandom(1);
const draw = (least: number, width: number): number => drawBetween(random, least, width);

/**
 * Draws the remaining time of a repeating random timer at a random instant, which more often falls in a long period.
 */
function left(least: number, width: number): number {
  for (;;) {
    const whole = draw(least, width);
    if (draw(0, least + width) < whole) return draw(0, whole);
  }
}

const rafts: Readonly<Record<keyof typeof latencyInTimeouts, (followers: readonly null[]) => Followers>> = {
  // etcd counts heartbeat ticks, five per timeout, each node with its own phase. A node campaigns after 5 to 9 ticks
  // and votes after 5.
  etcd: (followers) => {
    const tick = 1 / 5;
    const ticks = (): number => 5 + Math.floor(draw(0, 5));
    const heard = draw(0, tick);
    const phases = followers.map(() => draw(0, tick) - heard);
    return {
      stands: phases.map((phase) => phase + (ticks() - 1) * tick),
      votes: phases.map((phase) => phase + 4 * tick),
      retry: () => ticks() * tick,
    };
  },
  // hashicorp/raft checks for missed heartbeats when a timer of 1 to 2 timeouts fires. Heartbeats do not reset it, and
  // the node grants no vote until then.
  'hashicorp/raft': (followers) => {
    const stands = followers.map(() => 1 - left(0.1, 0.1) + left(1, 1));
    return { stands, votes: stands, retry: () => draw(1, 1) };
  },
  // SOFAJRaft does the same with less jitter, and grants votes as soon as the heartbeat gap is long enough.
  SOFAJRaft: (followers) => {
    const votes = followers.map(() => 1 - draw(0, 1 / 5));
    return { stands: votes.map((ms) => ms + left(1, 1 / 5)), votes, retry: () => draw(1, 1 / 5) };
  },
};

function untilElected({ stands, votes, retry }: Followers, quorum: number): number {
  const next = [...stands];
  for (;;) {
    const at = Math.min(...next);
    const candidate = next.indexOf(at);
    if (1 + votes.filter((from, id) => id !== candidate && from <= at).length >= quorum) return at;
    next[candidate] = at + retry();
  }
}

for (const [name, followersOf] of Object.entries(rafts)) {
  test(`the election latency of ${name} matches what advise predicts, for 3 to 7 nodes`, (t) => {
    const said = latencyInTimeouts[name as keyof typeof rafts];
    for (const nodes of [3, 5, 7]) {
      const runs = 5000;
      let sum = 0;
      for (let run = 0; run < runs; run += 1) {
        const followers = Array.from({ length: nodes - 1 }, () => null);
        sum += untilElected(followersOf(followers), Math.floor(nodes / 2) + 1);
      }
      t.true(Math.abs(sum / runs / said - 1) < 0.15, `${nodes} nodes: ${(sum / runs).toFixed(2)}`);
    }
  });
}
