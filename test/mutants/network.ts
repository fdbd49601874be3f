/** Mutants of the connections between replicas. */
import type { MutantsByFile } from './mutant.js';

export const network: MutantsByFile = {
  'runtime/network/network.ts': [
    ['identity rule 6: a connection outlives its store’s membership', 'isSuperseded(met, members)', 'false'],
    [
      'identity rule 6: the old store’s inbound connection stays',
      '    for (const inbound of this.#inboundFrom(id)) this.#closeInbound(inbound);\n',
      '',
    ],
    ['identity rule 6: the old store’s ports stay', 'peer?.status.problem === null', 'false'],
    [
      'identity rule 6: two stores of a name are connected at once',
      'known !== undefined && known.store !== store',
      'false',
    ],
  ],
  'runtime/network/secret/challenge.ts': [
    ['secret: a client needs no proof', 'proven.has(socket)', 'socket !== null'],
    [
      'secret: a client may send any proof',
      "!matches(next.toString('latin1', 0, proofLength), proofs.client)",
      'false',
    ],
    ['secret: a server may send any proof', 'matches(proof, proofs.server)', 'true'],
    ['secret: a proof can be reflected', "sign('client')", "sign('server')"],
    ['secret: a proof can be relayed', 'connection.join(', 'connection.slice(0, 2).join('],
    ['secret: a proof can be replayed', "randomBytes(16).toString('hex')", "'0'.repeat(32)"],
    [
      'secret: a refusal without a proof keeps its reason',
      'return untrusted(parseRefusal(',
      "return parseRefusal(reply.slice(reply.indexOf('{'))) ?? untrusted(parseRefusal(",
    ],
  ],
  'runtime/network/secret/secret-file.ts': [
    ['secret: others may read its file', 'statSync(path), 0o077', 'statSync(path), 0'],
    ['secret: others may write to its folder', 'lstatSync(folder), 0o022', 'lstatSync(folder), 0'],
    ['secret: its folder may be a link', 'lstatSync(folder)', 'statSync(folder)'],
    ['secret: it may be empty', '{64}', '*'],
  ],
  'runtime/network/tls/keyring.ts': [
    [
      'by host: a certificate by id accepts hosts too',
      'this.acceptsHosts ? this.#listedAt(id) : []',
      'this.#listedAt(id)',
    ],
    ['by host: an added host always counts', '() => [address], ownAddress', '() => [address]'],
  ],
  'runtime/network/peer-server.ts': [
    ['by host: any certificate of the CA gets the introduction', 'if (mayBeMember)', 'if (true)'],
  ],
  'runtime/network/exit-socket/watcher.ts': [
    ['exit socket: any close is an exit', '() => conclude(false)', '() => conclude(true)'],
    [
      'exit socket: a reset that arrives with data is an exit',
      'conclude(!error)',
      'conclude(error !== undefined)',
    ],
    ['exit socket: it need not be silent', "'data', 'close']) socket.on(", "'close']) socket.resume().on("],
    [
      'exit socket: a proxy may carry it',
      "greeting !== tcpGreeting(watch.secret, socket, 'watcher')",
      'false',
    ],
    ['exit socket: TCP without consent of the watcher', ' && this.#own.tcp', ''],
    ['exit socket: TCP without consent of the holder', 'exitSocket.tcp && ', ''],
    ['exit socket: it outlives its incarnation', ' && known.life === life?.name', ''],
    [
      'exit socket: a lost one is not requested again',
      '(!hasExited) return this.#retry(watch)',
      '(!hasExited) return this.#forget(watch)',
    ],
  ],
  'runtime/network/exit-socket/local-listener.ts': [
    ['exit socket: any local process may open it', 'greeting.toString() === secret', 'greeting !== null'],
  ],
  'runtime/network/exit-socket/tcp-holder.ts': [
    ['exit socket: the holder ends it in order', 'socket.resetAndDestroy()', 'socket.destroy()'],
  ],
  'base/time/ticker.ts': [
    ['a starved thread drops its connections as quickly', 'nowMs - dueMs > lateMs', 'false'],
  ],
  'runtime/network/peer-connection.ts': [
    ['a late ping starts pacing', ' && this.#loadedPingMs !== null', ''],
  ],
  'runtime/network/admission.ts': [
    [
      'identity rule 6: an older store displaces a connected one',
      'isOlder(connected.configured, hello.configured)',
      'true',
    ],
    [
      'identity rule 6: an old configuration cuts off a newer store',
      ' && !isOlder(position, hello.configured)',
      '',
    ],
    [
      'identity rule 7: a folder from before a recovery is added',
      '!isSameGeneration(configuration.generation, group.generation)',
      'false',
    ],
    ['identity rule 7: a folder of another group is added', 'sharesStore(configuration, group)', 'true'],
    ['identity rule 7: a listed store is refused', 'storeOf(group, id) === store', 'false'],
    [
      'identity rule 7: a listed store of another group is added',
      '!isOtherGroup(configuration, group)',
      'true',
    ],
  ],
  'runtime/network/peer-history.ts': [
    ['identity rule 6: addresses are remembered by name', ' && isSameStore(seen.store, store)', ''],
  ],
};
