/** Makes node IDs cheap to compare, which simulated nodes do for every message. */
import { asNodeId, type NodeId } from '../../raft/brands.js';

/**
 * Returns the interned copy of an ID. V8 compares interned strings by address, and interns property names but not
 * computed strings. This saves about a sixth of the time of a simulated election.
 */
export function internId(id: string): NodeId {
  return asNodeId(Object.keys({ [id]: null })[0] ?? id);
}
