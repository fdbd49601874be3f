import { testContract } from './contract.js';

testContract('threads');
