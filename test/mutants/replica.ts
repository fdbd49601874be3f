/** Mutants of the replica and its supervisor. */
import type { MutantsByFile } from './mutant.js';

export const replica: MutantsByFile = {
  'replica/parts.ts': [
    ['identity rule 4: a sender names its own store', '.fromStore = store', '.fromStore ??= store'],
    ['identity rule 4: a goodbye names no store', 'incarnation, term, fromStore)', 'incarnation, term)'],
  ],
  'replica/mandate.ts': [
    [
      'mandate write: it is forwarded',
      'nodes.toLeader.proposeInTerm({ id, term }, value, { signal: either })',
      'nodes.toLeader.propose(value, { signal: either })',
    ],
    ['mandate write: a transfer ends it at once', "reason.details['reason'] !== 'handedOver'", 'true'],
    ['mandate write: an unknown outcome is called lost', "isUnknown ? 'outcomeUnknown' : ", ''],
  ],
  'replica/joining/applicant.ts': [
    [
      'identity rule 7: a process that may yet form a group is added',
      'if (founding === null) {',
      'if (false) {',
    ],
  ],
  'replica/joining/bootstrap.ts': [
    [
      'identity rule 8: a replica introduces itself before it has read its log',
      'this.#logRead.then(() => this.#introduction)',
      'Promise.resolve(this.#introduction)',
    ],
  ],
  'replica/change-members.ts': [
    ['identity rule 7: any folder is added', 'belongsToGroup(applicant, group)', 'true'],
    ['identity rule 7: a caller gives its own name away', 'id === caller.id && ', 'false && '],
    [
      'identity rule 7: a replaced caller waits for a leader',
      '  await checkOwnName(members, caller, options);\n',
      '',
    ],
  ],
  'replica/joining/discovery.ts': [
    ['identity rule 7: an emptied founder forms a second group', 'if (wasCalled())', 'if (false)'],
    [
      'a refusal at the first start is silent',
      'if (refusal !== null) refusals.set',
      'if (false) refusals.set',
    ],
  ],
  'replica/joining/later-members.ts': [
    [
      'a sole voter takes a refusing member for absent',
      "!== 'notUp') return reply;",
      "!== 'notUp') return 'silent';",
    ],
    [
      'a sole voter leads while a member reads its log',
      "refusalIn(error) ?? 'starting'",
      "refusalIn(error) ?? 'notLater'",
    ],
    ['a sole voter leads while a refusing member restarts', "response === 'silent' && isRefusing", 'false'],
    ['identity rule 1: a sole voter believes another group', 'if (isOtherGroup(theirs, own))', 'if (false)'],
    [
      'identity rule 1: an old copy takes its successor for itself',
      'self.id, self.store)',
      'self.id, undefined)',
    ],
  ],
};
