/** Runs each measurement under each kind of condition, with the engine `threads`. */
import { testConditions } from './conditions.js';

testConditions('threads');
