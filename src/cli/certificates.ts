/**
 * `electorate certificates`: generates a CA and the TLS certificates with which replicas authenticate each
 * other.
 */
import { X509Certificate } from 'node:crypto';
import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainText } from '../base/text/plain-text.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { makeFolder } from '../base/files/files.js';
import { readSmallText } from '../base/files/text-file.js';
import type { Authority } from '../runtime/network/tls/certificates.js';
import { checkCredentials, tidyPem } from '../runtime/network/tls/credentials.js';
import { refuseOption, resolveOptions } from '../base/options/option-table.js';
import { resolveMembers } from '../base/options/members.js';
import { certificateStatus } from '../replica/renewal.js';
import type { CommandSpec } from './command.js';
import { ignoreFiles } from './ignore-files.js';

const table = {
  out: { type: 'path', default: '.', flag: '--out <folder>', about: 'output folder' },
  group: {
    type: 'text',
    default: 'replicas',
    flag: '--group <name>',
    about: "group name; must match the replicas' `group` option",
  },
  days: {
    type: 'count',
    min: 1,
    max: 36_500,
    default: 3_650,
    flag: '--days <count>',
    about: 'validity period, in days',
  },
} as const;

export const certificates: CommandSpec = {
  usage: 'certificates <replica...>',
  description:
    'Writes a certificate and a private key for each named replica, and ca.pem, the certificate ' +
    "authority (CA) that signed them. Copy each machine's own two files and ca.pem to it. Keep " +
    'ca-key.pem secret: anyone who has it can join the group. An existing CA in the output folder is ' +
    "reused, so replicas can be added later. The keys are added to that folder's .gitignore, and to its " +
    '.npmignore if it has one.',
  examples: ['certificates --out ./tls --group billing a b c', 'certificates --out ./tls --group billing d'],
  options: table,
  run: async ([given], replicas) => {
    const { out, group, days } = resolveOptions(table, given);
    const wildcard = replicas.find((name) => name.includes('*'));
    if (wildcard !== undefined)
      refuseOption('replicas', wildcard, 'to be replica ids, not host names or wildcards: name each replica');
    const { voters } = resolveMembers({ voters: replicas, learners: [] }, 'replicas');
    const fileOf = (name: string): string => join(out, `${name}.pem`);
    const found = readAuthority(out, fileOf('ca'), fileOf('ca-key'));
    const names = ['ca', 'ca-key', ...voters.flatMap((id) => [id, `${id}-key`])];
    // Compare in lower case, because some file systems are case-insensitive.
    const lower = names.map((name) => name.toLowerCase());
    const twice = lower.find((name, at) => lower.indexOf(name) < at);
    if (twice !== undefined)
      refuseOption('replicas', voters, `to have names that do not collide on the file ${twice}.pem`);
    const taken = names.slice(found === null ? 0 : 2).find((name) => existsSync(fileOf(name)));
    if (taken !== undefined) refuseOption('out', out, `to be a folder without an existing ${taken}.pem`);

    // Imported lazily, because the certificate library is larger than the rest of the program.
    const { makeAuthority, makeCredentials } = await import('../runtime/network/tls/certificates.js');
    // The CA must outlive short-lived certificates, so that they can be renewed.
    const authority = found ?? (await makeAuthority(group, Math.max(days, table.days.default)));
    const texts = new Map<string, string>();
    if (found === null) texts.set('ca-key', authority.key).set('ca', authority.cert);
    for (const id of voters) {
      const { key, cert } = await makeCredentials(authority, { group, id, days });
      texts.set(`${id}-key`, key).set(id, cert);
    }
    try {
      makeFolder(out);
    } catch (error) {
      refuseOption('out', out, `to be a writable folder (${messageOf(error)})`);
    }
    const keys = ['ca', ...voters].map((name) => `${name}-key.pem`);
    writeAll(out, texts, keys);
    for (const id of voters)
      process.stdout.write(plainText(`${id}: ${fileOf(id)}, ${fileOf(`${id}-key`)}\n`));
    process.stdout.write(
      plainText(`CA certificate, for every machine: ${fileOf('ca')}. Keep ${fileOf('ca-key')} secret\n`),
    );
    const { endsAt, daysLeft } = certificateStatus(Date.parse(new X509Certificate(authority.cert).validTo));
    if (daysLeft < days - 1)
      process.stdout.write(
        `Warning: these certificates stop working early, when their CA expires on ${endsAt.slice(0, 10)}\n`,
      );
  },
};

/**
 * Reads the folder's existing CA, or returns null if it has none.
 *
 * @throws {ElectorateError} `invalidOption` if the CA is incomplete or unreadable.
 */
function readAuthority(out: string, certFile: string, keyFile: string): Authority | null {
  const files = [certFile, keyFile].filter((file) => existsSync(file));
  if (files.length === 0) return null;
  if (files.length === 1) refuseOption('out', out, 'to have both ca.pem and ca-key.pem, or neither');
  let authority: Authority;
  try {
    authority = { cert: tidyPem(readSmallText(certFile)), key: tidyPem(readSmallText(keyFile)) };
  } catch (error) {
    return refuseOption('out', out, `to contain a readable CA certificate and key (${messageOf(error)})`);
  }
  checkCredentials({ ca: authority.cert, ...authority }, (part) => (part === 'key' ? keyFile : certFile));
  return authority;
}

/**
 * Creates all of the files or none, and hides the keys from git and npm. The writes are synchronous so that a signal handler cannot run when only
 * some exist.
 *
 * @param texts The content of each file, by its name without `.pem`.
 * @throws {ElectorateError} `resultUnwritable` if a file cannot be written.
 */
function writeAll(out: string, texts: ReadonlyMap<string, string>, keys: readonly string[]): void {
  const made: string[] = [];
  try {
    for (const [name, text] of texts) {
      const path = join(out, `${name}.pem`);
      const file = openSync(path, 'wx', text.includes('PRIVATE KEY') ? 0o600 : 0o644);
      made.push(path);
      try {
        // End with a newline, because users often concatenate PEM files.
        writeFileSync(file, `${text.trimEnd()}\n`, { flush: true });
      } finally {
        closeSync(file);
      }
    }
    ignoreFiles(out, keys);
  } catch (error) {
    for (const path of made) rmSync(path, { force: true });
    throw new ElectorateError('resultUnwritable', `No certificate was written: ${messageOf(error)}`, {
      cause: error,
    });
  }
}
