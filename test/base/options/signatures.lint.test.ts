/** Every public function checks its arguments, and accepts exactly those that its declaration has. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { Project, ts, type Symbol as Declared } from 'ts-morph';
import * as electorate from '../../../src/index.js';
import * as lab from '../../../src/lab.js';

const { Cluster, Replica } = electorate;

/** These parameters are data, or options that an option table has always validated. */
const validatedElsewhere =
  /^(?:Cluster\.start [01]|cluster\.setLink 2|(?:Replica\.start|ablate|adviseTimeouts|measure\w+|stress) 0)$/u;

test.serial('every public signature refuses a surplus argument and an unknown option', async (t) => {
  const project = new Project({
    compilerOptions: { module: ts.ModuleKind.NodeNext, strict: true, lib: ['lib.es2023.d.ts'], types: [] },
  });
  const source = project.createSourceFile(
    fileURLToPath(new URL('walked.ts', import.meta.url)),
    `import * as main from '../../../src/index.js';
    import * as functions from '../../../src/lab.js';
    declare const electorate: typeof main, lab: typeof functions, Cluster: typeof main.Cluster, cluster: main.Cluster,
      node: main.NodeHandle, Replica: typeof main.Replica, replica: main.Replica, recording: functions.Recording;`,
  );
  const typeOf = (symbol: Declared) => symbol.getTypeAtLocation(source);
  const cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
  const node = cluster.node('n1');
  const recording = lab.record(cluster);
  await cluster.stop();
  const holders = { electorate, lab, Cluster, cluster, node, Replica, replica: Replica.prototype, recording };
  let walked = 0;
  for (const [holderName, holder] of Object.entries(holders)) {
    for (const member of source.getVariableDeclarationOrThrow(holderName).getType().getProperties()) {
      const parameters = typeOf(member)
        .getCallSignatures()
        .map((overload) => overload.getParameters())
        .toSorted((a, b) => b.length - a.length)[0];
      const method: unknown = parameters && Reflect.get(holder, member.getName());
      if (parameters === undefined || typeof method !== 'function') continue;
      walked += 1;
      const name = `${holderName}.${member.getName()}`.replace('lab.', '');
      /** Calls with this value at one position, and returns the message of the refusal. */
      const complaintOf = async (position: number, value: unknown): Promise<string> => {
        const before = Array.from({ length: position });
        const call = async (): Promise<unknown> => Reflect.apply(method, holder, [...before, value]);
        return (await t.throwsAsync(call, { code: 'invalidOption' }, name)).message;
      };
      const surplus = await complaintOf(parameters.length, 'surplus');
      t.regex(surplus, /to be omitted(?: \(this call stops .*\))?, got 'surplus'/u, name);
      const usage = /Usage: .*\((.*)\)$/mu.exec(surplus)?.[1]?.match(/\{.*?\}|\w+/gu) ?? [];
      t.is(usage.length, parameters.length, name);
      for (const [position, parameter] of parameters.entries()) {
        const options = optionsOf(parameter);
        if (options.length === 0 || validatedElsewhere.test(`${name} ${position}`)) continue;
        t.deepEqual(usage[position]?.match(/\w+/gu)?.toSorted(), options.toSorted(), name);
        t.regex(await complaintOf(position, { bogus: 1 }), /^There is no option `bogus`/u, name);
      }
    }
  }
  t.true(walked >= 60, `${walked} signatures`);

  /** An options object is one whose properties are all optional. */
  function optionsOf(parameter: Declared): string[] {
    const type = typeOf(parameter);
    return (type.isUnion() ? type.getUnionTypes() : [type])
      .map((part) => part.getProperties())
      .filter((properties) => properties.every((property) => property.isOptional()))
      .flatMap((properties) => properties.map((property) => property.getName()));
  }
});
