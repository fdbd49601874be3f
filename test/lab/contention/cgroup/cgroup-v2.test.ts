/** Tests `quota` and `freeze` outside the root of a cgroup v2 hierarchy, with a fake kernel. */
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { Cgroup } from '../../../../src/base/cpu/cgroup.js';
import { enableCpu, parentFor } from '../../../../src/lab/contention/cgroup/cgroup-v2.js';
import { holdInCgroup, refusalOf } from '../../../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { HeldProcess } from '../../../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { ExternalLoad } from '../../../../src/lab/contention/load-generator.js';
import { holdInQuota } from '../../../../src/lab/contention/cgroup/quota.js';
import { removeGroup } from '../../../../src/lab/contention/cgroup/temporary-cgroup.js';
import { Watchdog } from '../../../../src/cluster/watchdog.js';
import { replace } from '../../../support/replace.js';
import { FakeKernel, root } from '../fake-kernel.js';

const slice = join(root, 'slice');
const session = join(slice, 'session');
const control = (folder: string): string => join(folder, 'cgroup.subtree_control');
let lastPid = 100;

/** A machine on which the command runs in `slice/session`, and only the root enables the controller. */
class Machine {
  readonly folders = new FakeKernel(2);
  own: Cgroup = { version: 2, folder: session, mount: root };
  /** The cgroups that a watchdog would clean up, in the order of their registration. */
  readonly watched = new Set<string>();

  constructor() {
    this.folders.write(control(root), '+cpu');
    this.folders.make(slice);
    this.folders.make(session);
    this.spawn();
  }

  spawn(folder = session): HeldProcess {
    lastPid += 1;
    this.folders.write(join(folder, 'cgroup.procs'), String(lastPid));
    const watchdog: HeldProcess['watchdog'] = {
      holdCgroup: (cgroup) => void this.watched.add(cgroup.folder),
      releaseCgroup: (path) => void this.watched.delete(path),
    };
    return { pid: lastPid, watchdog };
  }

  async limit(held: HeldProcess, isAbove = false): Promise<ExternalLoad> {
    const load = await holdInQuota({ percent: 50, periodMs: 100, isAbove }, held, this);
    load.begin(1);
    return load;
  }

  /** Reads a file of the cgroup that the process is in. */
  fileOf({ pid }: HeldProcess, name: string): string {
    return this.folders.read(join(this.folders.folderOf(pid), name));
  }
}

test('cgroup v2: enabling cpu in a cgroup with processes succeeds, and makes its children unusable', (t) => {
  const machine = new Machine();
  machine.folders.write(control(slice), '+cpu');
  machine.folders.write(control(session), '+cpu');
  t.is(machine.folders.read(join(session, 'cgroup.type')), 'domain threaded\n');
  machine.folders.make(join(session, 'child'));
  t.throws(() => machine.spawn(join(session, 'child')), { code: 'EOPNOTSUPP' });
  // Another program may have left the session in this state.
  t.is(parentFor('freezer', machine.own, machine.folders), slice);
  t.is(parentFor('cpu', machine.own, machine.folders), slice);
});

for (const isEnabled of [true, false]) {
  for (const isAbove of [true, false]) {
    const title = `a quota${isAbove ? '@pod' : ''} in a parent ${isEnabled ? 'with' : 'without'} cpu`;
    test(`cgroup v2: ${title} keeps the session a domain, and leaves no change`, async (t) => {
      const machine = new Machine();
      if (isEnabled) machine.folders.write(control(slice), '+cpu');
      const held = machine.spawn();
      const before = machine.folders.describe();
      {
        await using _ = await machine.limit(held, isAbove);
        t.is(dirname(dirname(machine.folders.folderOf(held.pid))), slice);
        t.is(machine.fileOf(held, isAbove ? '../cpu.max' : 'cpu.max'), '50000 100000');
        t.is(machine.folders.read(join(session, 'cgroup.type')), 'domain\n');
      }
      t.deepEqual(machine.folders.describe(), before);
      t.is(machine.watched.size, 0);
    });
  }
}

test('cgroup v2: a parent that has processes or lacks the controller is passed over', (t) => {
  const crowded = new Machine();
  const lacking = new Machine();
  crowded.spawn(slice);
  lacking.folders.write(control(root), '-cpu');
  for (const { own, folders } of [crowded, lacking]) t.is(parentFor('cpu', own, folders), root);
});

test('cgroup v2: of two runs at once, the last to end disables the controller', async (t) => {
  for (const first of [0, 1]) {
    const machine = new Machine();
    const held = [machine.spawn(), machine.spawn()];
    const before = machine.folders.describe();
    const loads = await Promise.all(held.map((one) => machine.limit(one)));
    await loads[first]?.[Symbol.asyncDispose]();
    t.is(machine.fileOf(held[1 - first] as HeldProcess, 'cpu.max'), '50000 100000');
    await loads[1 - first]?.[Symbol.asyncDispose]();
    t.deepEqual(machine.folders.describe(), before);
  }
});

test('cgroup v2: a run that starts while another ends gets the controller, and restores it', async (t) => {
  const { folders, own } = new Machine();
  const before = folders.describe();
  const ending = join(slice, 'electorate-1');
  const starting = join(slice, 'electorate-2');
  for (const folder of [ending, starting]) folders.make(folder);
  enableCpu(ending, folders);
  let ended: Promise<void> | null = null;
  folders.beforeChange = (path) => {
    if (path === control(starting)) ended ??= removeGroup(ending, own, folders);
    return null;
  };
  enableCpu(starting, folders);
  await ended;
  t.is(folders.read(control(starting)), 'cpu\n');
  await removeGroup(starting, own, folders);
  t.deepEqual(folders.describe(), before);
});

test('cgroup v2: the controller stays enabled if another program has begun to use it', async (t) => {
  const machine = new Machine();
  {
    await using _ = await machine.limit(machine.spawn());
    machine.folders.make(join(slice, 'other'));
    machine.folders.write(control(join(slice, 'other')), '+cpu');
  }
  t.deepEqual(machine.folders.children(slice), ['session', 'other']);
  t.is(machine.folders.read(control(slice)), 'cpu\n');
});

test('cgroup v2: what the watchdog knows restores everything, at whichever change a run is killed', async (t) => {
  // A dead run changes nothing more. ENOENT imitates that, because the run does not wait to retry it.
  for (let changes = 0; changes <= 14; changes += 1) {
    const machine = new Machine();
    const { pid, watchdog } = machine.spawn();
    const before = machine.folders.describe();
    let left = changes;
    machine.folders.beforeChange = () => ((left -= 1) < 0 ? 'ENOENT' : null);
    const releaseCgroup = (path: string): void => (left < 0 ? undefined : watchdog.releaseCgroup(path));
    await machine
      .limit({ pid, watchdog: { ...watchdog, releaseCgroup } })
      .then((load) => load[Symbol.asyncDispose]())
      .catch(() => {});
    machine.folders.beforeChange = () => null;
    for (const folder of [...machine.watched].toReversed())
      await removeGroup(folder, machine.own, machine.folders);
    t.deepEqual(machine.folders.describe(), before, `killed after ${changes} changes`);
  }
});

for (const order of ['quota+freeze', 'freeze+quota']) {
  test(`cgroup v2: ${order} applies both to the process, which can be in only one cgroup`, async (t) => {
    const machine = new Machine();
    const held = machine.spawn();
    const before = machine.folders.describe();
    {
      await using early = order === 'quota+freeze' ? await machine.limit(held) : null;
      await using freezer = await holdInCgroup(held, { controller: 'freezer', isAbove: false }, machine);
      await using late = order === 'freeze+quota' ? await machine.limit(held) : null;
      freezer.group.freeze(true);
      t.is(machine.fileOf(held, 'cgroup.freeze'), '1');
      t.is(machine.fileOf(held, 'cpu.max'), '50000 100000');
      await (early ?? late)?.end();
      t.is(machine.fileOf(held, 'cpu.max'), 'max');
    }
    t.deepEqual(machine.folders.describe(), before);
  });
}

/** Tries a quota as a command does before its run. The fake kernel needs no real watchdog. */
async function tryQuota(t: ExecutionContext, machine: Machine): Promise<string | null> {
  const watchdog = { holdCgroup() {}, releaseCgroup() {}, async [Symbol.asyncDispose]() {} };
  t.teardown(replace(Watchdog, { start: async () => watchdog }));
  return await refusalOf('cpu', (group) => group.limit(50, 100), machine);
}

const obstacles: readonly (readonly [string, RegExp, (machine: Machine) => void])[] = [
  [
    'no delegation',
    /EACCES.*systemd-run --user --scope/u,
    ({ folders }) => (folders.beforeChange = () => 'EACCES'),
  ],
  [
    'a read-only mount',
    /read-only.*outside the container/u,
    ({ folders }) => (folders.beforeChange = () => 'EROFS'),
  ],
  ...(
    [
      ['EROFS', /read-only/u],
      ['EACCES', /Run as root, or outside the container$/u],
    ] as const
  ).map(
    ([code, remedy]) =>
      [
        `${code} in a container`,
        remedy,
        (machine: Machine) => {
          machine.folders.write(control(slice), '+cpu');
          machine.own = { version: 2, folder: session, mount: session };
          machine.folders.beforeChange = () => code;
        },
      ] as const,
  ),
  ...['session-1.scope', 'user@7.service/run.scope'].map(
    (scope) =>
      [
        `no delegation of cpu, in ${scope}`,
        /does not delegate the cpu controller.*user@\.service/u,
        (machine: Machine) => {
          const user = join(root, 'user-7.slice');
          for (const name of ['', 'user@7.service', scope]) machine.folders.make(join(user, name));
          machine.own = { version: 2, folder: join(user, scope), mount: root };
          machine.folders.beforeChange = () => 'EACCES';
        },
      ] as const,
  ),
  [
    'the root of a namespace',
    /root of a container's cgroup namespace.*Move those processes into a child cgroup/u,
    (machine) => {
      machine.folders.write(control(slice), '+cpu');
      machine.own = { version: 2, folder: session, mount: session };
    },
  ],
  [
    'a container without the controller',
    /cpu controller is not listed.*delegate it/u,
    (machine) => (machine.own = { version: 2, folder: session, mount: session }),
  ],
];

for (const [obstacle, remedy, arrange] of obstacles) {
  test.serial(
    `cgroup v2: with ${obstacle}, a quota is refused with the remedy, and nothing changes`,
    async (t) => {
      const machine = new Machine();
      arrange(machine);
      const before = machine.folders.describe();
      t.regex((await tryQuota(t, machine)) ?? '', remedy);
      t.deepEqual(machine.folders.describe(), before);
    },
  );
}

test.serial('cgroup v2: the trial of a quota leaves no change', async (t) => {
  const machine = new Machine();
  const before = machine.folders.describe();
  t.is(await tryQuota(t, machine), null);
  t.deepEqual(machine.folders.describe(), before);
});

for (const isShared of [false, true]) {
  test(`cgroup v2: a quota goes ${isShared ? 'beside a scope with other jobs' : "inside the command's own scope"}`, async (t) => {
    const machine = new Machine();
    const scope = join(slice, 'run.scope');
    machine.folders.write(control(slice), '+cpu');
    machine.folders.make(scope);
    machine.folders.write(join(scope, 'cgroup.procs'), String(process.pid));
    // No system has a process with this id.
    if (isShared) machine.folders.write(join(scope, 'cgroup.procs'), String(2 ** 30));
    machine.own = { version: 2, folder: scope, mount: root };
    const held = { ...machine.spawn(), pid: process.pid };
    const before = machine.folders.describe();
    {
      await using _ = await machine.limit(held);
      t.is(dirname(dirname(machine.folders.folderOf(held.pid))), isShared ? slice : scope);
      t.is(machine.fileOf(held, 'cpu.max'), '50000 100000');
    }
    t.deepEqual(machine.folders.describe(), before);
  });
}

test.serial(
  'cgroup v2: the next run removes what a command left when it died with its watchdog',
  async (t) => {
    const machine = new Machine();
    const before = machine.folders.describe();
    const left = join(slice, `electorate-${2 ** 30}-1-5`);
    machine.folders.make(left);
    enableCpu(left, machine.folders);
    machine.folders.make(join(left, 'container'));
    await tryQuota(t, machine);
    t.deepEqual(machine.folders.describe(), before);
  },
);

for (const order of ['012', '210', '102'])
  test.serial(
    `cgroup v2: per-node quotas in the command's own scope end in the order ${order}`,
    async (t) => {
      const machine = new Machine();
      const { folders } = machine;
      const scope = join(slice, 'run.scope');
      folders.write(control(slice), '+cpu');
      folders.make(scope);
      folders.write(join(scope, 'cgroup.procs'), String(process.pid));
      // The fake nodes are not in this process's job, so they wait outside the scope.
      const nodes = [machine.spawn(), machine.spawn(), machine.spawn()];
      const before = folders.describe();
      const loads: ExternalLoad[] = [];
      for (const node of nodes) {
        // The first quota moves the command.
        machine.own = { version: 2, folder: folders.folderOf(process.pid), mount: root };
        loads.push(await machine.limit(node));
      }
      t.is(new Set(nodes.map(({ pid }) => folders.folderOf(pid))).size, 3);
      for (const at of [...order].map(Number)) {
        const node = nodes[at] as HeldProcess;
        t.is(dirname(dirname(folders.folderOf(node.pid))), scope);
        t.is(machine.fileOf(node, 'cpu.max'), '50000 100000');
        await loads[at]?.[Symbol.asyncDispose]();
      }
      for (const { pid } of nodes) folders.write(join(session, 'cgroup.procs'), String(pid));
      t.deepEqual(folders.describe(), before);
      t.is(machine.watched.size, 0);
    },
  );
