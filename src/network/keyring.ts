/** The credentials of a process that runs for longer than a certificate lasts, and the hosts by which it knows the others. */
import type { X509Certificate } from 'node:crypto';
import { certifiesHost, type Credentials } from './credentials.js';

/** Stands wherever credentials do: each new connection takes those of that moment. It stays in its thread. */
export class Keyring implements Credentials {
  current: Credentials;
  readonly #listedAt: (id: string) => readonly (string | undefined)[];

  /**
   * @param listedAt the addresses under which an operator has listed a member. Never the one with which a caller introduces itself:
   * any machine with a certificate of the authority could then be any member.
   */
  constructor(credentials: Credentials, listedAt: (id: string) => readonly (string | undefined)[]) {
    this.current = credentials;
    this.#listedAt = listedAt;
  }

  get ca(): string {
    return this.current.ca;
  }

  get cert(): string {
    return this.current.cert;
  }

  get key(): string {
    return this.current.key;
  }

  /** Whether the certificate is that of a host under which this member is listed. */
  knowsByHost(id: string, certificate: X509Certificate): boolean {
    return this.#listedAt(id).some((address) => certifiesHost(certificate, address));
  }
}

/** The plain texts of this moment: the same object until they are renewed. */
export function currentOf(credentials: Credentials): Credentials {
  return credentials instanceof Keyring ? credentials.current : credentials;
}

/** For a call to an address that an operator has just named: a certificate of that host will do. */
export function trustingHost(credentials: Credentials | null, address: string): Keyring | null {
  return credentials === null ? null : new Keyring(currentOf(credentials), () => [address]);
}
