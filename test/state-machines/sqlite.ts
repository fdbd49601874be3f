/** A set of numbers in SQLite. `SQLITE_ADDON` is the path of the package libsql. */
import { createRequire } from 'node:module';
import type { StateMachine } from '../../src/index.js';

const Database = createRequire(import.meta.url)(process.env['SQLITE_ADDON'] ?? '');

export default class Sqlite implements StateMachine<number, void, null, number[]> {
  readonly #database = new Database(':memory:');

  constructor() {
    this.#database.exec('create table numbers (value integer primary key)');
  }

  apply(value: number): void {
    // The repetitions keep the thread inside the addon for most of its time.
    for (let count = 0; count < 50; count += 1) this.restore([value]);
  }

  query(): number[] {
    return this.#database.prepare('select value from numbers').raw().all().flat();
  }

  snapshot(): number[] {
    return this.query();
  }

  restore(values: number[]): void {
    this.#database
      .prepare('insert or ignore into numbers select value from json_each(?)')
      .run(JSON.stringify(values));
  }
}
