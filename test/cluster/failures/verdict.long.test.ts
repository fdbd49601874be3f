import { testVerdict } from '../contract/verdict.js';
import { patient } from '../support.js';

testVerdict({ ...patient, placement: 'processes', store: 'disk' });
