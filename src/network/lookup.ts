/**
 * Finds the addresses of names. Node.js runs two lookups at a time, and each takes seconds when a name server is silent. So a name
 * is asked for once at a time, names that were slow take turns, and no call waits that has a last known address.
 */
import { lookup as ask, type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** For how long a name is not asked for again, in ms. */
const freshMs = 250;
/** A lookup is slow when it fails after so many ms. */
const slowMs = 500;

interface Answer {
  readonly error: NodeJS.ErrnoException | null;
  /** After an error, the addresses of the answer before. */
  readonly found: LookupAddress[];
  readonly atMs: number;
  readonly wasSlow: boolean;
}

const answers = new Map<string, Answer>();
const asked = new Map<string, Promise<Answer>>();
let lastSlow: Promise<unknown> = Promise.resolve();

/** For `net.connect`. A last known address is used at once, and the name is asked for beside it, for the next call. */
export const lookup: LookupFunction = (host, options, callback) => {
  const tell = ({ error, found }: Answer): void => {
    const [first] = found;
    if (options.all === true) callback(found.length === 0 ? error : null, found);
    else callback(first === undefined ? error : null, first?.address ?? '', first?.family ?? 4);
  };
  const known = answers.get(host);
  if (known !== undefined && performance.now() - known.atMs < freshMs) return process.nextTick(tell, known);
  const next = asked.get(host) ?? askInTurn(host);
  if (known !== undefined && known.found.length > 0) process.nextTick(tell, known);
  else void next.then(tell);
};

function askInTurn(host: string): Promise<Answer> {
  const waits = answers.get(host)?.wasSlow === true;
  const answer = waits ? lastSlow.then(() => askNow(host)) : askNow(host);
  if (waits) lastSlow = answer;
  asked.set(host, answer);
  return answer;
}

function askNow(host: string): Promise<Answer> {
  const fromMs = performance.now();
  return new Promise((resolve) => {
    ask(host, { all: true }, (error, addresses) => {
      const atMs = performance.now();
      const found = error === null ? addresses : (answers.get(host)?.found ?? []);
      const answer = { error, found, atMs, wasSlow: error !== null && atMs - fromMs >= slowMs };
      answers.set(host, answer);
      asked.delete(host);
      resolve(answer);
    });
  });
}
