/** Entry point of the process that hosts one node of a cluster with `placement: 'processes'`. */
import '../src/base/process/linked-coverage.js';
import { hostNode } from '../src/cluster/hosts/hosted-node.js';

hostNode();
