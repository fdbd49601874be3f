/** A founder that is stopped while it listens for its group. The `long` tier has the other waits. */
import { testStalls } from './stall.js';

testStalls((name) => name === 'an existing group');
