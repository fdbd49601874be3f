/** Queries another process over HTTP without joining its group. */
import { get, type IncomingMessage } from 'node:http';
import { get as getOverTls } from 'node:https';
import { handshakeMs, maxIntroductionBytes } from '../../base/limits.js';
import { readBody } from './body.js';
import { parseUntrustedJson } from './frames.js';
import { gatewayError } from './failure.js';
import { readRefusal } from './peer-connection.js';
import { RefusedError } from './refusal.js';
import { lookup } from './addresses/lookup.js';
import { secretOptions } from './secret/challenge.js';
import type { Credentials } from './tls/credentials.js';
import { threadTicker } from '../../base/time/ticker.js';
import { clientOptions } from './tls/tls.js';

/**
 * Fetches the JSON at `path`, by default the process's introduction. Rejects if the process is unreachable or
 * has the wrong certificate or secret. If `id` is null, any member of the group is accepted.
 */
export async function fetchPeerInfo(
  { id, group, address }: { readonly id: string | null; readonly group: string; readonly address: string },
  credentials: Credentials | null,
  { path = '/', timeoutMs = handshakeMs }: { readonly path?: string; readonly timeoutMs?: number } = {},
): Promise<unknown> {
  const timeout = new AbortController();
  using _ = { [Symbol.dispose]: threadTicker.after(timeoutMs, () => timeout.abort()) };
  const options = { lookup, signal: timeout.signal };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request =
      credentials === null
        ? get(`http://${address}${path}`, { ...options, ...secretOptions(timeout.signal) }, resolve)
        : getOverTls(
            `https://${address}${path}`,
            { ...options, agent: false, ...clientOptions(credentials, group, id) },
            resolve,
          );
    request.on('error', reject);
  });
  if (response.statusCode !== 200) {
    const refusal = await readRefusal(response);
    throw gatewayError(response.statusCode) ?? new RefusedError(refusal);
  }
  return parseUntrustedJson(await readBody(response, maxIntroductionBytes));
}
