/** What a replica's status says about each peer. It is public, so its file imports no type of `ws`. */
import type { NodeId } from '../../raft/brands.js';

/** The state of the connection to one peer. */
export interface LinkStatus {
  /** The id of the peer. */
  readonly id: NodeId;
  /** The address that is connected, or that is being tried. */
  readonly address: string;
  /** Whether both connections to the peer, for heartbeats and for entries, are open. */
  readonly connected: boolean;
  /** The number of messages dropped because the connection was down or its send buffer was full. */
  readonly lost: number;
  /**
   * How far the peer's clock is ahead of the local one, with the error bound, in ms. Null before the first
   * measurement.
   */
  readonly clock: { readonly offsetMs: number; readonly boundMs: number } | null;
  /** Why the connection is down, with the remedy. Null if no problem is known. */
  readonly problem: string | null;
}
