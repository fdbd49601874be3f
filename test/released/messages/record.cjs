/** Records all that three replicas of a build hear from each other: `node --require ./record.cjs record.cjs`, with BUILD and OUT set. */
const { once } = require('node:events');
const { appendFileSync, mkdtempSync, rmSync } = require('node:fs');
const { get } = require('node:http');
const { syncBuiltinESMExports } = require('node:module');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { text: textOf } = require('node:stream/consumers');
const { pathToFileURL } = require('node:url');
const threads = require('node:worker_threads');

const { BUILD: build, OUT: out } = process.env;
const { WebSocket, WebSocketServer } = require(join(build, 'node_modules/ws'));
const write = (line) => appendFileSync(out, `${JSON.stringify(line)}\n`);

function listen(socket, { headers }, kind) {
  const hello = headers['electorate-hello'];
  const from = JSON.parse(decodeURIComponent(hello)).id;
  write({ kind: 'hello', from, text: hello });
  socket.on('message', (text) => write({ kind, from, text: String(text) }));
}

const { emit } = WebSocket.prototype;
WebSocket.prototype.emit = function (name, ...values) {
  if (name === 'upgrade') listen(this, values[0], 'answer');
  return emit.call(this, name, ...values);
};
const { handleUpgrade } = WebSocketServer.prototype;
WebSocketServer.prototype.handleUpgrade = function (request, wire, head, accept) {
  handleUpgrade.call(this, request, wire, head, (socket) => {
    listen(socket, request, 'call');
    accept(socket);
  });
};

// Later builds do not pass `--require` on to their threads.
threads.Worker = class extends threads.Worker {
  constructor(file, options) {
    super(file, { ...options, execArgv: ['--require', __filename] });
  }
};
syncBuiltinESMExports();

async function record() {
  const { Replica } = await import(join(build, 'dist/src/index.js'));
  const folder = mkdtempSync(join(tmpdir(), 'electorate-'));
  const members = { a: '127.0.0.1:17461', b: '127.0.0.1:17462', c: '127.0.0.1:17463' };
  const stateMachine = pathToFileURL(join(build, 'dist/src/machine/map.js'));
  const common = { group: 'group', stateMachine, snapshotAfter: 10, electionTimeoutMs: 2000 };
  const start = (id, listed) => Replica.start({ ...common, id, members: listed, dataDir: join(folder, id) });
  const founders = await Promise.all(['a', 'b'].map((id) => start(id, { a: members.a, b: members.b })));
  const { id: leaderId } = await founders[0].waitForLeader();
  const [leader, follower] = leaderId === 'a' ? founders : founders.toReversed();
  for (let to = 1; to <= 10; to += 1) await follower.propose({ set: `key-${to}`, to });
  await follower.propose({ sett: 'key-1' }).catch(() => {});
  await follower.read({ get: 'key-1' });
  const added = await start('c', members);
  await follower.changeMembers(members);
  const { secretOptions } = await import(join(build, 'dist/src/runtime/network/secret/challenge.js'));
  for (const [from, address] of Object.entries(members)) {
    const request = get(`http://${address}/`, secretOptions(AbortSignal.timeout(10_000)));
    const [response] = await once(request, 'response');
    write({ kind: 'introduction', from, text: await textOf(response) });
  }
  await leader.stop();
  await added.propose({ delete: 'key-1' });
  await added.read({ list: '' });
  await Promise.all([follower.stop(), added.stop()]);
  rmSync(folder, { recursive: true });
}

if (threads.isMainThread) setImmediate(record);
