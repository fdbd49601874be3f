// @ts-check
/**
 * An HTTP key-value store with three replicas. Run `node examples/key-value.js` after
 * `npm install && npm run build`. Every replica accepts reads and writes, and reads are linearizable:
 *
 *     curl -X PUT -d red 127.0.0.1:8000/color
 *     curl 127.0.0.1:8002/color
 *
 * `node examples/key-value.js a` starts only replica `a`.
 */
import { fork } from 'node:child_process';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { Replica } from 'electorate';

const [id, folder = 'key-value-data'] = process.argv.slice(2);
const members = { a: '127.0.0.1:7410', b: '127.0.0.1:7411', c: '127.0.0.1:7412' };

if (id === undefined) {
  for (const each of Object.keys(members)) fork(fileURLToPath(import.meta.url), [each]);
} else {
  const stateMachine = import.meta.resolve('electorate/map');
  /** @type {Replica<import('electorate/map').default>} */
  const replica = await Replica.start({
    id,
    group: 'key-value',
    members,
    stateMachine,
    dataDir: `${folder}/${id}`,
  });

  // Shut down when the parent process that started the three replicas exits.
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));

  const answer = async (method, url, body) => {
    const key = decodeURIComponent(url.slice(1));
    const signal = AbortSignal.timeout(5_000);
    switch (method) {
      case 'GET':
        return (await replica.read({ get: key }, { signal }))[key];
      case 'PUT':
        return (await replica.propose({ set: key, to: body }, { signal })).result;
      case 'DELETE':
        return (await replica.propose({ delete: key }, { signal })).result;
    }
  };
  const port = 8000 + Object.keys(members).indexOf(id);
  createServer(async (request, response) => {
    try {
      const value = await answer(request.method, request.url, await text(request));
      response.writeHead(value === undefined ? 404 : 200).end(value === undefined ? '' : `${value}\n`);
    } catch (/** @type {any} */ error) {
      response.writeHead(503).end(`${error.message}\n`);
    }
  }).listen(port, '127.0.0.1', () => console.log(`${id} is listening on http://127.0.0.1:${port}`));
}
