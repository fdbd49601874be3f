/** What the replicas a, b and c tell each other while they form a group. */
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import type { Introduction } from '../../../src/replica/joining/founding.js';

export const addresses: Readonly<Record<string, string>> = { a: 'h:1', b: 'h:2', c: 'h:3' };
export const members: readonly NodeId[] = ['a', 'b', 'c'].map(asNodeId);

export function introduce(id: string, more: Partial<Introduction> = {}): Introduction {
  return { id: asNodeId(id), group: 'g', store: `store of ${id}`, members, founding: null, ...more };
}
