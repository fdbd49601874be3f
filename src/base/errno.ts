/** Finds the system's error behind a thrown value. */
import { constants } from 'node:os';

/** `dlopen` and the module loader report the system's error only as its description, at the end of their message. */
const descriptions: Readonly<Record<string, RegExp>> = {
  EMFILE: /too many open files$/iu,
  ENFILE: /too many open files in system$/iu,
  ENOMEM: /cannot allocate memory$/iu,
  EIO: /input\/output error$/iu,
};

/** A chain of causes may be a cycle. */
const maxCauses = 8;

/** Returns the name of the system's error in a thrown value or its causes, such as `'ENOSPC'`, or null. */
export function errnoOf(thrown: unknown): string | null {
  let error = thrown;
  for (let depth = 0; error !== undefined && depth < maxCauses; depth += 1) {
    const fields = Object(error) as Readonly<Record<string, unknown>>;
    const name = ownErrno(fields);
    if (name !== undefined) return name;
    error = fields['cause'];
  }
  return null;
}

/** Returns the name of the system's error whose description ends this text. */
function errnoDescribedBy(text: string): string | undefined {
  return Object.entries(descriptions).find(([, description]) => description.test(text))?.[0];
}

function isErrno(value: unknown): value is string {
  return typeof value === 'string' && Object.hasOwn(constants.errno, value);
}

/** Whether the process lacks descriptors or memory, which says nothing about the file or code that needed them. */
export function isShortage(errno: string | null): boolean {
  return errno === 'EMFILE' || errno === 'ENFILE' || errno === 'ENOMEM';
}

function ownErrno({ code, errno, message }: Readonly<Record<string, unknown>>): string | undefined {
  if (isErrno(code)) return code;
  // libuv has no name for some errors, such as EDQUOT and ESTALE.
  if (typeof errno === 'number')
    return Object.entries(constants.errno).find(([, number]) => number === -errno)?.[0];
  if (typeof code !== 'string' || typeof message !== 'string') return undefined;
  // `Worker` has no field for the name either.
  if (code === 'ERR_WORKER_INIT_FAILED') return message.split(/\W/u).find(isErrno);
  if (code === 'ERR_INVALID_PACKAGE_CONFIG') return errnoDescribedBy(message.replace(/\.$/u, ''));
  return code === 'ERR_DLOPEN_FAILED' ? errnoDescribedBy(message) : undefined;
}
