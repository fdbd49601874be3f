/** Reads the body of an HTTP response from an untrusted server. */
import type { IncomingMessage } from 'node:http';
import { handshakeMs } from '../../base/limits.js';
import { threadTicker } from '../../base/time/ticker.js';

/** @throws {Error} If the body exceeds `maxBytes` or does not end in time. */
export async function readBody(response: IncomingMessage, maxBytes: number): Promise<string> {
  const cancelTimeout = threadTicker.after(handshakeMs, () =>
    response.destroy(new Error('timed out reading the HTTP response')),
  );
  try {
    let text = '';
    for await (const part of response.setEncoding('utf8')) {
      text += String(part);
      if (text.length > maxBytes) throw new Error(`the HTTP response is larger than ${maxBytes} bytes`);
    }
    return text;
  } finally {
    cancelTimeout();
  }
}
