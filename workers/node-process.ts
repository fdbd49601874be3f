/** Entry point of the process that hosts one node of a cluster with `placement: 'processes'`. */
import { hostNode } from '../src/cluster/hosts/hosted-node.js';

hostNode();
