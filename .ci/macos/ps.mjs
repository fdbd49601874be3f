#!/usr/bin/env node
/** The part of BSD's `ps` that this project may use: `-A`, `-w`, `-p PID` and `-o COLUMN=`. All else is an error. */
import { readdirSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

const table = '/dev/.processes';
const flag = { type: 'boolean' };
const list = { type: 'string', multiple: true };
const { values } = parseArgs({ options: { A: flag, w: flag, p: list, o: list } });
const columns = values.o.flatMap((names) => names.split(',')).map((name) => name.replace(/=$/u, ''));
const pids = values.A ? readdirSync(table).filter(Number) : values.p.flatMap((ids) => ids.split(','));

function read(pid) {
  try {
    const stat = readFileSync(`${table}/${pid}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state, ppid, pgid] = fields;
    const args = readFileSync(`${table}/${pid}/cmdline`, 'utf8').replaceAll(/[\0\n]/gu, ' ');
    return [{ pid, ppid, pgid, state, stat: state, nice: fields[16], args, command: args }];
  } catch {
    // The process has exited.
    return [];
  }
}

const rows = pids.flatMap(read);
for (const row of rows) {
  const unknown = columns.find((name) => !Object.hasOwn(row, name));
  if (unknown !== undefined) throw new Error(`ps: ${unknown}: keyword not found`);
  console.log(columns.map((name) => row[name]).join(' '));
}
process.exitCode = rows.length > 0 ? 0 : 1;
