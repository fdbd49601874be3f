/**
 * Looks up a name without the thread pool: in the hosts file, and then at the name servers with the search
 * domains of `resolv.conf`. The system's resolver may know further sources, such as mDNS.
 */
import type { LookupAddress } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';

/** How long each name server may take, in ms. */
const timeoutMs = 1_000;

const hostsFile =
  process.platform === 'win32'
    ? join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32/drivers/etc/hosts')
    : '/etc/hosts';

/** Resolves with the host's addresses, or with none. Rejects if the name servers fail or the signal aborts. */
export async function lookUpDirectly(host: string, signal: AbortSignal): Promise<LookupAddress[]> {
  const addresses = await findAddresses(host.toLowerCase(), signal);
  return addresses.map((address) => ({ address, family: isIP(address) }));
}

async function findAddresses(host: string, signal: AbortSignal): Promise<string[]> {
  const listed = wordsOf(hostsFile).flatMap(([address = '', ...names]) =>
    isIP(address) !== 0 && names.includes(host) ? [address] : [],
  );
  if (listed.length > 0) return listed;
  // These names always mean this machine (RFC 6761, 6.3), and the hosts file of Windows does not list them.
  if (/(?:^|\.)localhost\.?$/u.test(host)) return ['127.0.0.1', '::1'];
  // Wall time is safe: after a timeout, the caller still waits for the system's resolver.
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  const cancel = (): void => resolver.cancel();
  signal.addEventListener('abort', cancel);
  try {
    for (const name of searchList(host)) {
      signal.throwIfAborted();
      const found = await query(resolver, name);
      if (found.length > 0) return found;
    }
    return [];
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

/** Returns the names to try, in the order of resolv.conf(5). */
function searchList(host: string): string[] {
  if (host.endsWith('.')) return [host];
  const lines = wordsOf('/etc/resolv.conf');
  const { LOCALDOMAIN: ownDomains, RES_OPTIONS: ownOptions = '' } = process.env;
  const domains =
    ownDomains?.match(/\S+/gu) ??
    lines.findLast(([key]) => key === 'search' || key === 'domain')?.slice(1) ??
    [];
  const options = [...lines.filter(([key]) => key === 'options').flat(), ...ownOptions.split(/\s+/u)];
  const ndots = Number(options.findLast((option) => option.startsWith('ndots:'))?.split(':')[1] ?? 1);
  const searched = domains.map((domain) => (domain === '.' ? host : `${host}.${domain}`));
  return [...new Set(host.split('.').length > ndots ? [host, ...searched] : [...searched, host])];
}

/** Rejects if it stays unknown whether the name exists. A later search domain could then name another machine. */
async function query(resolver: Resolver, name: string): Promise<string[]> {
  const results = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  if (found.length > 0) return found;
  for (const result of results)
    if (result.status === 'rejected' && !['ENOTFOUND', 'ENODATA'].includes(result.reason.code))
      throw result.reason;
  return [];
}

/** Returns the words of each line in lower case, without comments. An unreadable file has no lines. */
function wordsOf(path: string): string[][] {
  try {
    const lines = readFileSync(path, 'utf8').toLowerCase().split('\n');
    return lines.map((line) => line.replace(/[#;].*/u, '').match(/\S+/gu) ?? []);
  } catch {
    return [];
  }
}
