import { testContract } from './contract.js';

testContract('simulation');
