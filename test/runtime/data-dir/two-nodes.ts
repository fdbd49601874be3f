/** The members and the identity file of a data directory with two voters. */
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';

export const nodes: readonly NodeId[] = ['n1', 'n2'].map(asNodeId);
export const members: { readonly voters: readonly NodeId[]; readonly learners: readonly NodeId[] } = {
  voters: nodes,
  learners: [],
};

export const ours: Readonly<Record<string, unknown>> = {
  format: 1,
  group: 'g',
  voters: ['n1', 'n2'],
  learners: [],
  founded: false,
  nodes: ['n1', 'n2'],
  removed: [],
  replica: null,
};
