/**
 * A minimal HTTP/1.1 client connection for polling. `node:http` spends several times as much CPU time on a
 * request, and the observer shares its cores with the election that it measures.
 */
import { connect, type Socket } from 'node:net';

interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/** A keep-alive connection that carries one request at a time. */
export class HttpConnection {
  readonly #host: string;
  readonly #socket: Socket;
  /** The bytes of the response so far, one per character. */
  #received = '';
  #pending: { resolve(response: HttpResponse): void; reject(error: unknown): void } | null = null;

  constructor(host: string, port: number, onClose: () => void) {
    this.#host = `${host}:${port}`;
    const callback = (length: number, buffer: Uint8Array): boolean => {
      this.#received += (buffer as Buffer).toString('latin1', 0, length);
      this.#settle(false);
      return true;
    };
    this.#socket = connect({ host, port, noDelay: true, onread: { buffer: readBuffer, callback } })
      .on('error', (error) => this.close(error))
      .on('end', () => {
        this.#settle(true);
        this.close();
      })
      .on('close', onClose);
  }

  /** Whether the connection can take a request. */
  get isIdle(): boolean {
    return this.#pending === null && !this.#socket.destroyed;
  }

  post(path: string, json: string): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      // A server may refuse an empty body that claims to be JSON.
      const type = json === '' ? '' : 'Content-Type: application/json\r\n';
      const headers = `Host: ${this.#host}\r\n${type}Content-Length: ${Buffer.byteLength(json)}`;
      this.#socket.write(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${json}`);
    });
  }

  /** Closes the connection, and rejects the pending request with `reason`. */
  close(reason?: unknown): void {
    this.#pending?.reject(reason ?? new Error('the connection closed before the response was complete'));
    this.#pending = null;
    this.#socket.destroy();
  }

  #settle(hasEnded: boolean): void {
    // Interim responses, such as 102 Processing, precede the real one.
    this.#received = this.#received.replace(/^(?:HTTP\/1\.1 1\d\d.*?\r\n\r\n)+/su, '');
    const headEnd = this.#received.indexOf('\r\n\r\n');
    if (headEnd === -1) return;
    const head = this.#received.slice(0, headEnd).toLowerCase();
    const status = Number(/^http\/1\.[01] (\d{3})/u.exec(head)?.[1]);
    if (Number.isNaN(status)) return this.close(new Error('the response is not HTTP/1'));
    const bytes = status === 204 ? '' : bodyOf(head, this.#received.slice(headEnd + 4), hasEnded);
    if (bytes === null) return;
    this.#pending?.resolve({ status, body: Buffer.from(bytes, 'latin1').toString() });
    this.#pending = null;
    this.#received = '';
    if (/^http\/1\.0|^connection:\s*close/mu.test(head)) this.close();
  }
}

/** All connections share one buffer, because each read is copied out at once. */
const readBuffer = Buffer.alloc(16 * 1024);

/** Returns the body, or null if it is incomplete. Without a length or chunks, it ends with the connection. */
function bodyOf(head: string, rest: string, hasEnded: boolean): string | null {
  if (/^transfer-encoding:\s*chunked/mu.test(head)) return joinChunks(rest);
  const length = /^content-length:\s*(\d+)/mu.exec(head)?.[1];
  if (length === undefined) return hasEnded ? rest : null;
  return rest.length < Number(length) ? null : rest.slice(0, Number(length));
}

function joinChunks(chunks: string): string | null {
  let body = '';
  for (let at = 0; ;) {
    const lineEnd = chunks.indexOf('\r\n', at);
    if (lineEnd === -1) return null;
    const size = Number.parseInt(chunks.slice(at, lineEnd), 16);
    // An empty line follows the last chunk and its trailers.
    if (!(size > 0)) return size === 0 && chunks.includes('\r\n\r\n', lineEnd) ? body : null;
    body += chunks.slice(lineEnd + 2, lineEnd + 2 + size);
    at = lineEnd + size + 4;
  }
}
