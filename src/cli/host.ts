/** `electorate host`: runs nodes on this machine for remote clusters. */
import { once } from 'node:events';
import { plainText } from '../base/text/plain-text.js';
import { checkAddress } from '../base/options/address.js';
import { openHost } from '../cluster/hosts/host.js';
import { readCertificate } from '../runtime/network/tls/credentials.js';
import { resolveOptions } from '../base/options/option-table.js';
import type { CommandSpec } from './command.js';
import { untilInterrupted } from './exit.js';

const table = {
  listen: {
    type: 'text',
    default: '127.0.0.1:7500',
    flag: '--listen <address>',
    about: 'host and port to listen on, as clusters pass it to --hosts',
  },
  certificate: {
    type: 'path',
    default: null,
    defaultText: 'none; accepts only your own local clusters',
    flag: '--certificate <file>',
    about: 'TLS certificate of this host; its key and ca.pem must be in the same folder',
  },
} as const;

export const host: CommandSpec = {
  usage: 'host',
  description:
    'Accepts connections from clusters started with --hosts, and runs each of their nodes in its own ' +
    'process. Node data is kept in a temporary folder and deleted when the cluster stops. Anyone with ' +
    'a certificate of the same group can run code on this machine as your user, so do not share the ' +
    'certificates. Without --certificate, only your own local processes can connect. Runs until ' +
    'interrupted.',
  examples: [
    'certificates --out tls --group lab one two three bench',
    'host --listen 10.0.0.1:7500 --certificate tls/one.pem',
    'bench --hosts 10.0.0.1:7500 --certificate tls/bench.pem',
  ],
  options: table,
  run: async ([given]) => {
    const { listen, certificate } = resolveOptions(table, given);
    const address = checkAddress(
      'listen',
      listen,
      certificate === null
        ? '`certificate` to be set: without TLS, anyone could run code on this machine'
        : null,
    );
    const credentials = certificate === null ? null : readCertificate(certificate);
    const signal = untilInterrupted();
    await using opened = await openHost(address, credentials, printLine);
    printLine(`Listening for clusters at ${opened.address}. Press Ctrl-C to stop`);
    if (!signal.aborted) await once(signal, 'abort');
    throw signal.reason;
  },
};

function printLine(line: string): void {
  process.stdout.write(`${plainText(line)}\n`);
}
