/**
 * Imitates a container engine. Without arguments, this program is the engine. With arguments, it is a client that has
 * the engine run Node.js with them, so that the member is no descendant of the process that stands for it.
 */
import { spawn } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

const socketFile = 'engine.socket';
const args = process.argv.slice(2);
if (args.length === 0) serve();
else requestMember();

function serve(): void {
  createServer((client) => {
    createInterface(client)
      .on('error', () => {})
      .once('line', (line) => {
        const member = spawn(process.execPath, JSON.parse(line) as string[], { stdio: 'ignore' });
        client.once('close', () => member.kill('SIGKILL'));
      });
  }).listen(socketFile);
}

/** Retries until the engine listens. The open connection then keeps the client in the foreground. */
function requestMember(): void {
  connect(socketFile)
    .on('error', () => setTimeout(requestMember, 20))
    .write(`${JSON.stringify(args)}\n`);
}
