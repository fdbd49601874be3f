/** Runs each measurement under each kind of condition, with the engine `simulation`. */
import { testConditions } from './conditions.js';

testConditions('simulation');
