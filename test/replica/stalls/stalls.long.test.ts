/** Each wait for a peer or a process under SIGSTOP, except the one in the `system` tier. */
import { testStalls } from './stall.js';

testStalls((name) => name !== 'an existing group');
