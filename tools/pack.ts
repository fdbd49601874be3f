/**
 * The last step of the build. It bundles every imported library that is not in `dependencies` into `dist`,
 * together with its licence, so that users do not have to install the chart and certificate libraries. The other
 * `pack-` files bundle our own modules.
 */
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { packCommonJs } from './pack-commonjs.js';
import { packMain } from './pack-main.js';
import { packMaps } from './pack-maps.js';
import { packThreads } from './pack-threads.js';
import { removeInternalTypes } from './pack-types.js';
import { ignoreUnusedModules } from './pack-unused.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version, description, bin, dependencies, exports } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
) as {
  readonly version: string;
  readonly description: string;
  readonly bin: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly exports: Readonly<Record<string, string | { readonly types: string; readonly default: string }>>;
};
const bare = /^import .*? from '(?<name>[^.'][^']*)';$/gmu;
const isPacked = (name: string): boolean => !name.startsWith('node:') && !(name in dependencies);

const modules = ['dist/src', 'dist/workers']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((name) => join(root, folder, String(name))),
  )
  .filter((file) => file.endsWith('.js'));
const files = modules.filter((file) =>
  [...readFileSync(file, 'utf8').matchAll(bare)].some(([, name = '']) => isPacked(name)),
);

// The sources and type declarations have the doc comments too, and a thread holds the text of its modules in
// memory. Their lines stay, so that the source maps remain valid.
for (const file of modules)
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replaceAll(/^ *\/\*\*[^]*?\*\//gmu, (text) => text.replaceAll(/./gu, '')),
  );
// An application's bundle cannot find `package.json`, and must load far enough to report that it is bundled.
writeFileSync(
  join(root, 'dist/src/base/version.js'),
  `export const manifest = ${JSON.stringify({ version, description })};\n`,
);
rmSync(join(root, 'dist/src/base/version.js.map'));
await packThreads(root);

/** Bundles those libraries, and leaves every other import of a compiled file unchanged. */
const packLibraries: Plugin = {
  name: 'pack libraries',
  setup: ({ onResolve }) => {
    onResolve({ filter: /./ }, ({ path, importer, kind }) =>
      kind !== 'entry-point' &&
      importer.startsWith(join(root, 'dist')) &&
      (path.startsWith('.') || !isPacked(path))
        ? { path, external: true }
        : null,
    );
  },
};

/**
 * Leaves the libraries out of the source maps, since the package does not ship their sources. esbuild has no
 * option for that, but it follows a file's own source map, and this one has a single mapping.
 */
const stubMap = btoa(JSON.stringify({ version: 3, sources: ['bundled-library'], mappings: 'AAAA' }));
const unmapLibraries: Plugin = {
  name: 'unmap libraries',
  setup: ({ onLoad }) => {
    onLoad({ filter: /node_modules.*\.[cm]?js$/ }, ({ path }) =>
      path.startsWith(join(root, 'dist'))
        ? null
        : {
            contents: `${readFileSync(path, 'utf8')}\n//# sourceMappingURL=data:application/json;base64,${stubMap}`,
          },
    );
  },
};

const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: files,
  outdir: 'dist',
  outbase: 'dist',
  chunkNames: 'src/packed/[name]-[hash]',
  allowOverwrite: true,
  bundle: true,
  splitting: true,
  sourcemap: true,
  sourcesContent: false,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  // Some bundled libraries are CommonJS and call `require`, for modules of Node.js and for optional packages.
  // `createRequire` would need `import.meta.url`, which an application's bundle may lack.
  banner: {
    js: "const require=n=>{const m=process.getBuiltinModule(n);if(m)return m;throw Error('Cannot find '+n)};",
  },
  // These libraries shrink to less than half. The source maps keep the names of our own code.
  minify: true,
  lineLimit: 200,
  metafile: true,
  plugins: [packLibraries, unmapLibraries],
});

const packages = new Set([
  // The bundles of our own modules contain it.
  'node_modules/comlink',
  ...Object.values(metafile.outputs).flatMap(({ inputs }) =>
    Object.keys(inputs).flatMap((input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(input) ?? []),
  ),
]);
const licences = [...packages].toSorted().map((folder) => {
  const file = readdirSync(join(root, folder)).find((name) => /^licen[cs]e/iu.test(name));
  if (file === undefined) throw new Error(`${folder} has no licence that could go along`);
  return `${folder.replace(/^.*node_modules\//u, '')}\n\n${readFileSync(join(root, folder, file), 'utf8').trim()}\n`;
});
writeFileSync(join(root, 'dist/src/packed/licences.txt'), licences.join(`\n${'-'.repeat(80)}\n\n`));

const entries = Object.values(exports).filter((entry) => typeof entry !== 'string');
const entryModules = entries.map((entry) => entry.default);
await packCommonJs(root, entryModules);
await packMain(root);
packMaps(root);
removeInternalTypes(
  root,
  entries.map(({ types }) => types),
);
ignoreUnusedModules(root, [...entryModules, ...Object.values(bin)]);

// npm sets this mode only when it links the package, and each build replaces the file.
chmodSync(join(root, 'dist/src/cli/main.js'), 0o755);
