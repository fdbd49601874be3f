/** A state machine that causes the trouble that each command names. It knows no other command. */
import { threadId } from 'node:worker_threads';

export default class Troubled {
  #hasPrinted = false;

  apply(command: unknown): unknown {
    switch (command) {
      case 'accept':
        return 1;
      case 'diverge':
        return `${process.pid} ${threadId}`;
      case 'die':
        return void setTimeout(() => {
          throw new Error('the timer tripped');
        });
      case 'halt':
        throw Object.assign(new Error('a later command'), { code: 'unknownCommand' });
      case 'print':
        if (this.#hasPrinted) return 1;
        this.#hasPrinted = true;
        console.log('to stdout');
        console.error('to stderr');
        return 1;
      default:
        throw new Error(`cannot apply ${JSON.stringify(command)}`);
    }
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
