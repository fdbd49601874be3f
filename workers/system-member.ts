/** Entry point of one member process for `--system electorate`. */
import { serveMember } from '../src/lab/systems/electorate-member.js';

await serveMember(Number(process.argv[2]), JSON.parse(process.argv[3] ?? ''), process.argv[4] === 'stress');
