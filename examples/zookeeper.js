// @ts-check
/**
 * A ZooKeeper ensemble, as a system to benchmark: `electorate bench --system examples/zookeeper.js`.
 *
 * Needs `java`, ZooKeeper's jars and `npm install node-zookeeper-client@1.2.1`. The jars are those of Debian's
 * `libzookeeper-java`, unless `ZOOKEEPER_CLASSPATH` lists others by absolute path, such as `/opt/zookeeper/lib/*`.
 */
import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';

const host = '127.0.0.1';
const classPath =
  process.env.ZOOKEEPER_CLASSPATH || '/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar';

/** Without the first flag, each killed JVM would leave a file in `/tmp`. */
const javaFlags = ['-XX:-UsePerfData', '-Xmx256m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];

/** The minimum time for a follower to join its leader. A JVM that has just started needs more than a few ticks. */
const minJoinMs = 10_000;

/** The default maximum of 20 ticks would let a short pause end the client's sessions. */
const sessionTimeoutMs = 30_000;

/** @type {import('electorate/system').System} */
export default {
  name: 'ZooKeeper',

  async describe(settings) {
    const { tickTime, syncLimit, initLimit } = ticksOf(settings);
    const version = await serverVersion();
    await loadClient();
    return (
      `version ${version}, \`tickTime=${tickTime}\` \`syncLimit=${syncLimit}\` \`initLimit=${initLimit}\`. ` +
      `The leader pings twice per tick. Followers notice a hung leader after \`syncLimit\` ticks ` +
      `(${syncLimit * tickTime} ms), and a killed one at once, because its sockets close`
    );
  },

  async start(settings, { folder, freePort, run }) {
    const { ids } = settings;
    const { createClient } = await loadClient();
    const ports = {};
    const servers = {};
    for (const [at, id] of ids.entries()) {
      ports[id] = await freePort();
      // A member has one port for replication and one for elections.
      servers[`server.${at + 1}`] = `${host}:${await freePort()}:${await freePort()}`;
    }
    for (const [at, id] of ids.entries()) {
      await mkdir(`${folder}/${id}`);
      await writeFile(`${folder}/${id}/myid`, `${at + 1}\n`);
      await writeFile(`${folder}/${id}/zoo.cfg`, configOf(settings, id, ports[id], servers));
      const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
      await run(id, 'java', [...javaFlags, '-cp', classPath, main, `${folder}/${id}/zoo.cfg`]);
    }

    const sessions = new Map();
    return {
      leads: async (id, signal) => (await epochLedBy(ports[id], signal)) !== null,
      async leaderships(signal) {
        const epochs = await Promise.all(ids.map((id) => epochLedBy(ports[id], signal)));
        const led = epochs.filter((epoch) => epoch !== null);
        if (led.length === 0) throw new Error('no member leads');
        return Math.max(...led);
      },
      async write(id, signal) {
        signal.throwIfAborted();
        if (!sessions.get(id)?.isOpen()) sessions.set(id, openSession(createClient, ports[id]));
        await sessions.get(id).write(signal);
      },
      stop() {
        for (const session of sessions.values()) session.close();
      },
    };
  },
};

/** Converts the settings to ZooKeeper's, which count ticks. A tick is one heartbeat interval. */
function ticksOf({ electionTimeoutMs, heartbeatMs }) {
  const syncLimit = electionTimeoutMs / heartbeatMs;
  // The leader sleeps for half a tick between pings, rounded down to whole milliseconds.
  if (!Number.isInteger(heartbeatMs) || heartbeatMs < 2)
    throw new Error(
      `Expected \`--heartbeat\`, ZooKeeper's \`tickTime\`, to be whole milliseconds and at least 2, got ${heartbeatMs}`,
    );
  if (!Number.isInteger(syncLimit) || syncLimit < 2)
    throw new Error(
      `Expected \`--election-timeout\` to be 2 or more whole ticks of \`--heartbeat\` (${heartbeatMs}), got ${electionTimeoutMs}`,
    );
  const initLimit = Math.max(2 * syncLimit, Math.ceil(minJoinMs / heartbeatMs));
  return { tickTime: heartbeatMs, syncLimit, initLimit };
}

function configOf(settings, id, clientPort, servers) {
  const config = {
    ...ticksOf(settings),
    ...servers,
    dataDir: `./${id}`,
    clientPort,
    clientPortAddress: host,
    standaloneEnabled: false,
    'admin.enableServer': false,
    '4lw.commands.whitelist': 'srvr',
    // Each poll is a connection, and they all come from one address.
    maxClientCnxns: 0,
    clientPortListenBacklog: 1024,
    minSessionTimeout: sessionTimeoutMs,
    maxSessionTimeout: sessionTimeoutMs,
    // Opening a global session is a replicated write, which would add to the client outage.
    localSessionsEnabled: true,
  };
  return Object.entries(config)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

async function serverVersion() {
  const args = [...javaFlags, '-cp', classPath, 'org.apache.zookeeper.version.VersionInfoMain'];
  // The members get no more of the environment either.
  const options = { env: { PATH: process.env.PATH }, timeout: 30_000 };
  const { stdout } = await promisify(execFile)('java', args, options).catch((cause) => {
    if (cause.code === 'ENOENT')
      throw new Error("there is no program `java` on the PATH. Debian's package is default-jre-headless");
    if (!cause.stderr?.includes('ClassNotFoundException')) throw cause;
    throw new Error(
      `there is no ZooKeeper on the class path ${classPath}. Install Debian's package libzookeeper-java, or set ZOOKEEPER_CLASSPATH`,
    );
  });
  return /version (\S+)/u.exec(stdout)?.[1] ?? stdout.trim();
}

async function loadClient() {
  try {
    return (await import('node-zookeeper-client')).default;
  } catch (/** @type {any} */ cause) {
    if (cause.code !== 'ERR_MODULE_NOT_FOUND') throw cause;
    throw new Error('its client is missing. Run `npm install node-zookeeper-client@1.2.1`', { cause });
  }
}

/** Resolves with the epoch in which the member leads, or with null if it follows or is in an election. */
async function epochLedBy(port, signal) {
  signal.throwIfAborted();
  const socket = connect(port, host);
  const abort = () => socket.destroy(signal.reason);
  signal.addEventListener('abort', abort);
  socket.write('srvr');
  const reply = await text(socket).finally(() => signal.removeEventListener('abort', abort));
  // The epoch is the upper half of a transaction id.
  const zxid = /^Zxid: (0x\w+)\nMode: leader$/mu.exec(reply)?.[1];
  if (zxid !== undefined) return Number(BigInt(zxid) >> 32n);
  if (/^Mode: |not currently serving/mu.test(reply)) return null;
  throw new Error(`\`srvr\` returned ${JSON.stringify(reply)}`);
}

/**
 * Opens a session with one member. The session ends with its connection, which the member closes in every
 * election and when the session expires. Its writes then fail, and the next write opens a new session.
 */
function openSession(createClient, port) {
  const client = createClient(`${host}:${port}`, { sessionTimeout: sessionTimeoutMs, retries: 0 });
  const writes = new Set();
  let isOpen = true;
  let isConnected = false;
  const manager = client.connectionManager;
  const close = (error = new Error('the connection to the member was refused or closed')) => {
    isOpen = false;
    // `client.close()` would wait for a reply, which a paused member does not send.
    process.nextTick(() => manager.socket.destroy(error));
    for (const write of writes) write.finish(error);
  };
  client.once('expired', close).once('connected', () => {
    isConnected = true;
    for (const write of writes) write.send();
  });
  client.connect();
  // The library reconnects after a random delay, which would count as outage, and then sends writes that were
  // aborted long ago. It has no option to turn that off, so this replaces the method that it calls.
  manager.connect = close;
  // The library throws from its socket listener if a reply has an error code that is newer than the library.
  const receive = manager.onSocketData.bind(manager);
  manager.onSocketData = (data) => {
    try {
      receive(data);
    } catch (/** @type {any} */ error) {
      close(error);
    }
  };

  const write = (signal) =>
    new Promise((resolve, reject) => {
      const abort = () => pending.finish(signal.reason);
      const pending = {
        send: () => client.setData('/', Buffer.from('value'), pending.finish),
        finish(error) {
          writes.delete(pending);
          signal.removeEventListener('abort', abort);
          if (error) reject(error);
          else resolve(undefined);
        },
      };
      writes.add(pending);
      signal.addEventListener('abort', abort);
      if (isConnected) pending.send();
    });
  return { isOpen: () => isOpen, write, close };
}
