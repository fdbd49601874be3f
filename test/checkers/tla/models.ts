/** Runs TLC on the small groups of `spec/Models.tla`. */
import { text } from 'node:stream/consumers';
import { startTlc } from './tlc.js';

/**
 * Each model with a deliberately wrong rule, and the property that it must violate. A model that misses the
 * violation is too small.
 */
const trials = [
  ['Votes', 'MayLeave <- Always', 'ElectionSafety'],
  ['Figure8', 'IsOfOwnTerm <- Always', 'LeaderCompleteness'],
  ['Disks', 'MayLeave <- Always', 'LeaderCompleteness'],
  ['Leases', 'OwesLease <- Never', 'LeasesProtect'],
  ['Exits', 'HasExited <- Always', 'LeasesProtect'],
  ['Exits', 'MayRelease <- Always', 'LeasesProtect'],
  ['Reads', 'IsProven <- Always', 'FreshReads'],
  ['Joint', 'IsQuorum <- IsNewMajority', 'ElectionSafety'],
  ['Promoted', 'InSendersTerm <- Same', 'ElectionSafety'],
  // The correct rules break this property, which shows that the model appends a voter's entries.
  ['Promoted', '', 'NoLeaderByOffer'],
  ['Diverged', 'Continues <- Always', 'LeaderCompleteness'],
  ['Founder', 'OwnsName <- Always', 'LeaderCompleteness'],
  ['Replaced', 'IsFrom <- Always', 'LeaderCompleteness'],
  ['Learner', 'KeepsProgress <- Always', 'CommitsAreStored'],
  ['Rivals', 'IsFor <- Always', 'ElectionSafety'],
  ['Rivals', 'IsRemembered <- Always', 'ElectionSafety'],
  ['Swap', 'KeepsStores <- Always', 'LeaderCompleteness'],
  ['Successor', 'TakesChanges <- Always', 'LeaderCompleteness'],
] as const;

const properties =
  'ElectionSafety StateMachineSafety LeaderCompleteness FreshReads LeasesProtect CommitsAreStored';

/** Whether every model satisfies every property. */
export async function checkModels(work: string): Promise<boolean> {
  let holds = true;
  for (const name of new Set(trials.map(([model]) => model))) {
    const said = await explore(work, constantsOf(name), properties);
    const states = /No error has been found.* (\d+) distinct states found, 0 states left/su.exec(said)?.[1];
    console.log(
      `model ${name}: ${states === undefined ? `FAILS\n${said}` : `holds in all ${states} states`}`,
    );
    holds &&= states !== undefined;
  }
  return holds;
}

/** Whether every model detects its wrong rule. */
export async function checkWrongRules(work: string): Promise<boolean> {
  let areNoticed = true;
  for (const [name, rule, property] of trials) {
    const said = await explore(work, `${constantsOf(name)} ${rule}`, property);
    const isNoticed = said.includes(`Invariant ${property} is violated`);
    console.log(
      `model ${name} with ${rule || 'the correct rules'}: ${isNoticed ? `breaks ${property}` : `SURVIVES\n${said}`}`,
    );
    areNoticed &&= isNoticed;
  }
  return areNoticed;
}

/** `Replaced` runs without the rule of addressing, to show that the rule of counting is enough there. */
function constantsOf(name: string): string {
  return name === 'Replaced' ? 'Model <- Replaced IsFor <- Always' : `Model <- ${name}`;
}

function explore(work: string, constants: string, invariants: string): Promise<string> {
  return text(startTlc(work, 'Models', [`CONSTANTS ${constants}`, `INVARIANTS ${invariants}`]).stdout);
}
