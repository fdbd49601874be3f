/** Shows why the members of a system with `restartOnExit` exited. */
import type { CellResult, MemberExit, Result } from '../../lab/result/format/result.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { onPage, say, type Block } from '../blocks.js';
import { counted } from '../words.js';

/** Returns a section with the exits of each case, which a terminal gets only if they may explain a defect. */
export function memberExits({ cells }: Result): Block[] {
  const blocks = cells.flatMap((each) =>
    exitsOfCase(each, cells.length === 1 ? '' : ` in the case "${each.cell.name}"`),
  );
  const section: Block[] =
    blocks.length === 0 ? [] : [{ type: 'heading', text: 'Exits of members' }, ...blocks];
  return cells.some((each) => each.failure !== undefined || hasFinding(each, 'memberExited'))
    ? section
    : onPage(...section);
}

function exitsOfCase({ exits }: CellResult, where: string): Block[] {
  // A leader may be meant to exit after a fault, so any other exit says more.
  const shown = exits?.last.findLast(({ afterFault }) => !afterFault) ?? exits?.last.at(-1);
  if (exits === undefined || shown === undefined) return [];
  const others = exits.last.filter((exit) => exit !== shown).flatMap(describeExit);
  return [
    say(`A member exited and was restarted ${counted(exits.count, 'time')}${where}.`),
    ...describeExit(shown),
    ...(others.length === 0 ? [] : [{ type: 'fold', label: 'Other recent exits', blocks: others } as const]),
  ];
}

function describeExit({ member, run, code, signal, afterFault, output }: MemberExit): Block[] {
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
  const text = `${member} ${how} in run ${run}${afterFault ? ', after an injected fault' : ''}.`;
  return output === ''
    ? [say(`${text} It printed nothing.`)]
    : [say(`${text} Its last output:`), { type: 'paste', text: output }];
}
