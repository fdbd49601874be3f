/** The version in a hello, which a peer may fill with anything. */
import test from 'ava';
import { majorVersionOf, type Hello } from '../../../src/runtime/network/hello.js';

for (const [version, major] of [
  ['3.0.0', 3],
  ['10.2.1', 10],
  ['4.0.0-rc.1', 4],
  [undefined, 0],
  ['latest', 0],
  ['4', 0],
  [4, 0],
  [['4.0.0'], 0],
] as const)
  test(`a hello with the version ${JSON.stringify(version)} has the major version ${major}`, (t) => {
    t.is(majorVersionOf({ version } as Hello), major);
  });
