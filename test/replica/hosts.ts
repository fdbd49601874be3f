/**
 * Simulates hosts on a switch, each in its own network namespace. Links can be cut and throttled, and no traffic leaves
 * the machine. Each namespace is unnamed and ends with the process that holds it, so runs never collide and nothing
 * leaks.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import type { Need } from '../support/requirements.js';
import type { Place } from './processes.js';

/** The PATH omits npm binaries, because one of them is also called `nft`. */
const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };

async function run(command: readonly string[], script: string): Promise<void> {
  const [first = '', ...more] = [...command, 'sh', '-ec', script];
  await promisify(execFile)(first, more, { env });
}

/** The commands that must work for these tests to run. */
const needs = [
  'ip link add switch type bridge',
  'ip link add one type veth peer name other',
  'tc qdisc add dev one root tbf rate 100mbit burst 128kb latency 20ms',
  'nft add table bridge faults',
].join('\n');

/** Probes whether this machine can create such hosts. */
export async function networkNamespaces(): Promise<Need> {
  const isPresent = await run(['unshare', '--net'], needs).then(
    () => true,
    () => false,
  );
  return { trait: 'network namespaces with bridges, tc and nftables', isPresent };
}

export class Hosts implements AsyncDisposable {
  readonly #holders: ReadonlyMap<string, ChildProcess>;

  private constructor(holders: ReadonlyMap<string, ChildProcess>) {
    this.#holders = holders;
  }

  static async create(ids: readonly string[]): Promise<Hosts> {
    const holders = new Map<string, ChildProcess>();
    const hosts = new Hosts(holders);
    try {
      for (const id of ['switch', ...ids]) holders.set(id, await holdNamespace());
      await hosts.#on('switch', 'ip link add switch type bridge\nip link set switch up');
      for (const [at, id] of ids.entries()) {
        const others = ids.filter((other) => other !== id);
        await hosts.#on(
          id,
          `ip link add eth0 address ${hardwareAddress(at)} type veth peer name to-${id} netns ${hosts.#pidOf('switch')}
          ip address add ${address(at)}/24 dev eth0
          ip link set lo up
          ip link set eth0 up
          ${others
            .map((other) => ids.indexOf(other))
            // Static neighbour entries avoid an ARP lookup when a link is restored.
            .map(
              (to) => `ip neigh replace ${address(to)} lladdr ${hardwareAddress(to)} dev eth0 nud permanent`,
            )
            .join('\n')}`,
        );
        await hosts.#on('switch', `ip link set to-${id} master switch up`);
      }
      await hosts.heal();
      return hosts;
    } catch (error) {
      await hosts[Symbol.asyncDispose]();
      throw error;
    }
  }

  get places(): Readonly<Record<string, Place>> {
    const ids = [...this.#holders.keys()].filter((id) => id !== 'switch');
    return Object.fromEntries(
      ids.map((id, at) => [id, { address: `${address(at)}:7400`, command: this.#enter(id) }]),
    );
  }

  /** Drops all packets from the `from` hosts to the `to` hosts until `heal`. */
  async cut(from: readonly string[], to: readonly string[]): Promise<void> {
    await this.#on(
      'switch',
      `nft 'add rule bridge faults links iifname ${portsTo(from)} oifname ${portsTo(to)} drop'`,
    );
  }

  /** Makes a host's firewall reject all inbound TCP packets with a reset. */
  async reject(id: string): Promise<void> {
    const chain = 'add chain inet firewall inbound { type filter hook input priority 0; }';
    const rule = 'add rule inet firewall inbound meta l4proto tcp reject with tcp reset';
    await this.#on(id, `nft 'add table inet firewall; ${chain}; ${rule}'`);
  }

  /** Aborts a host's TCP connections, which sends a reset to the other end of each. Fails if it aborts none. */
  async resetConnections(id: string): Promise<void> {
    await this.#on(id, 'test -n "$(ss --no-header --kill --tcp state established)"');
  }

  async heal(): Promise<void> {
    const chain = 'add chain bridge faults links { type filter hook forward priority 0; }';
    await this.#on('switch', `nft 'add table bridge faults; ${chain}; flush chain bridge faults links'`);
  }

  /** Limits the inbound bandwidth of each host, in Mbit/s. */
  async limit(megabits: number): Promise<void> {
    for (const id of Object.keys(this.places))
      await this.#on(
        'switch',
        `tc qdisc add dev to-${id} root tbf rate ${megabits}mbit burst 128kb latency 20ms`,
      );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [...this.#holders.values()].map(async (holder) => {
        holder.stdin?.end();
        await once(holder, 'exit');
      }),
    );
  }

  #pidOf(id: string): number | undefined {
    return this.#holders.get(id)?.pid;
  }

  #enter(id: string): string[] {
    // The child is killed when this process exits, even if the child is suspended.
    return ['setpriv', '--pdeathsig', 'KILL', 'nsenter', `--net=/proc/${this.#pidOf(id)}/ns/net`];
  }

  async #on(id: string, script: string): Promise<void> {
    await run(this.#enter(id), script);
  }
}

/** Spawns a process that holds a network namespace and exits with this process. */
async function holdNamespace(): Promise<ChildProcess> {
  const holder = spawn('unshare', ['--net', 'cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
  // The echo shows that the holder is running inside the namespace.
  holder.stdin.write('there\n');
  await once(holder.stdout, 'data');
  return holder;
}

function portsTo(ids: readonly string[]): string {
  return `{ ${ids.map((id) => `"to-${id}"`).join(', ')} }`;
}

function address(at: number): string {
  return `10.77.0.${at + 1}`;
}

function hardwareAddress(at: number): string {
  return `02:00:00:00:00:0${at + 1}`;
}
