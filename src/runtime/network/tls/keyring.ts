/**
 * Holds a process's renewable credentials, and the host names under which it accepts the certificates of its
 * peers.
 */
import { X509Certificate } from 'node:crypto';
import { certifiesHost, type Credentials } from './credentials.js';

/**
 * Credentials that can be replaced at run time. Each new connection uses the current ones. A keyring cannot
 * be sent to another thread.
 */
export class Keyring implements Credentials {
  current: Credentials;
  /** A replica's own address in `members`. Null in a client that only checks the server that it was told to ask. */
  readonly ownAddress: string | null;
  readonly #listedAt: (id: string) => readonly (string | undefined)[];

  /**
   * @param listedAt Returns the addresses that an operator has configured for a member. It must never return
   * the address in a peer's own hello, or any machine with a certificate from the CA could impersonate any
   * member.
   */
  constructor(
    credentials: Credentials,
    listedAt: (id: string) => readonly (string | undefined)[],
    ownAddress: string | null = null,
  ) {
    this.current = credentials;
    this.ownAddress = ownAddress;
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

  /**
   * Whether a host can identify a peer. Where certificates name the group instead, one that the same CA issued to
   * another service on a member's host must not be a member.
   */
  get acceptsHosts(): boolean {
    return this.ownAddress === null || certifiesHost(new X509Certificate(this.cert), this.ownAddress);
  }

  /** Returns the addresses whose hosts identify the member. */
  addressesOf(id: string): readonly (string | undefined)[] {
    return this.acceptsHosts ? this.#listedAt(id) : [];
  }

  /** Whether the certificate is valid for a host in one of the member's configured addresses. */
  knowsByHost(id: string, certificate: X509Certificate): boolean {
    return this.addressesOf(id).some((address) => certifiesHost(certificate, address));
  }
}

/** Returns the current credentials as plain data. The object stays the same until they are renewed. */
export function currentOf(credentials: Credentials): Credentials {
  return credentials instanceof Keyring ? credentials.current : credentials;
}

/**
 * Returns credentials that also accept a certificate for the host of `address`, if they accept hosts at all. Use it
 * only for an address given by an operator.
 */
export function trustingHost(credentials: Credentials | null, address: string): Keyring | null {
  if (credentials === null) return null;
  const ownAddress = credentials instanceof Keyring ? credentials.ownAddress : null;
  return new Keyring(currentOf(credentials), () => [address], ownAddress);
}
