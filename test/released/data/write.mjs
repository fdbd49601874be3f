/** `write.mjs CHECKOUT FOLDER` writes the folders that the tests of stored data expect, with a built checkout. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [checkout, folder] = process.argv.slice(2);
const urlOf = (file) => pathToFileURL(join(checkout, 'dist/src', file));
const { Cluster, Replica } = await import(urlOf('index.js'));
const options = { stateMachine: urlOf('machine/map.js'), snapshotAfter: 20, electionTimeoutMs: 2000 };

const cluster = await Cluster.start({ ...options, nodes: 3, dataDir: join(folder, 'cluster') });
for (let value = 1; value <= 35; value += 1) {
  await cluster.propose({ set: `key-${value}`, to: { value } });
  if (value === 25) await cluster.replaceNode('n2', 'n4');
}
await cluster.propose({ delete: 'key-1' });
await cluster.stop();

const values = await Cluster.start({ nodes: 1, snapshotAfter: 20, dataDir: join(folder, 'values') });
for (let value = 1; value <= 30; value += 1) await values.propose({ value });
await values.stop();

for (const life of [1, 2]) {
  const own = { id: 'a', group: 'billing', members: { a: '127.0.0.1:7411' } };
  const replica = await Replica.start({ ...options, ...own, dataDir: join(folder, 'replica') });
  for (let to = 1; to <= 15; to += 1) await replica.propose({ set: `${life}/${to}`, to });
  await replica.stop();
}
