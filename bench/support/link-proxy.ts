/** A proxy in front of one replica, which delays its connections and can cut them. */
import { createServer, type Server, type Socket } from 'node:net';
import { connectOnward } from './connect-onward.js';

export class LinkProxy {
  /**
   * While this is true, nothing passes. A connection that is used meanwhile stays silent for good, as TCP's backoff
   * makes it for a while.
   */
  isCut: boolean = false;
  readonly #server: Server;

  /** Listens at a member's address, and forwards to its real port with this delay in each direction. */
  constructor(address: string, port: number, delayMs: number) {
    this.#server = createServer((caller) => {
      if (this.isCut) return void caller.on('error', () => {}).resume();
      connectOnward(caller, port, (replica) => this.#join(caller, replica, delayMs));
    }).listen(Number(address.split(':')[1]), '127.0.0.1');
  }

  close(): void {
    this.#server.close();
  }

  #join(caller: Socket, replica: Socket, delayMs: number): void {
    let isBroken = false;
    const forward = (from: Socket, to: Socket): void => {
      from.setNoDelay().on('error', () => {});
      from.on('data', (data) => {
        isBroken ||= this.isCut;
        if (!isBroken) setTimeout(() => to.write(data), delayMs);
      });
      from.on('close', () => {
        isBroken ||= this.isCut;
        if (!isBroken) setTimeout(() => to.destroy(), delayMs);
      });
    };
    forward(caller, replica);
    forward(replica, caller);
  }
}
