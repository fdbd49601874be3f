/** Loads the project's modules anew for each mutant, without the cost of a new process. */
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { SourceTextModule, SyntheticModule, type Module } from 'node:vm';

/** What V8 compiled from each source text. */
const codeCache = new Map<string, Buffer>();

/** One instance of each module below a folder. Node.js loads all other modules, which the instances share. */
export class Modules {
  readonly #root: string;
  readonly #replaced: ReadonlyMap<string, string>;
  readonly #test: unknown;
  readonly #loaded = new Map<string, Promise<Module>>();
  readonly #updates: (() => void)[] = [];
  #linking: Promise<unknown> = Promise.resolve();

  /** `root` is a URL, `replaced` maps URLs to the files that are read instead, and `test` is the default export of `ava`. */
  constructor(root: string, replaced: ReadonlyMap<string, string>, test: unknown) {
    this.#root = root;
    this.#replaced = replaced;
    this.#test = test;
  }

  /** Evaluates a module, even if it was evaluated before. Its imports are evaluated only once. */
  async run(url: string): Promise<void> {
    this.#loaded.delete(url);
    await this.#import(url, url);
  }

  async #import(specifier: string, parent: string): Promise<Module> {
    const module = await this.#find(specifier, parent);
    // Node.js cannot link two graphs at once if they share a module.
    const linked = this.#linking.then(() =>
      module.status === 'unlinked'
        ? module.link((name, { identifier }) => this.#find(name, identifier))
        : undefined,
    );
    this.#linking = linked.catch(() => {});
    await linked;
    await module.evaluate();
    return module;
  }

  #find(specifier: string, parent: string): Promise<Module> {
    const name = nameOf(specifier, parent);
    const module = this.#loaded.get(name) ?? this.#create(name);
    this.#loaded.set(name, module);
    return module;
  }

  async #create(name: string): Promise<Module> {
    if (name === 'ava') return this.#wrap({ default: this.#test });
    if (name === 'node:module')
      return this.#wrap({ ...(await import(name)), syncBuiltinESMExports: () => this.#syncExports() });
    if (!name.startsWith(this.#root) || name.endsWith('.cjs')) return this.#wrap(await import(name));
    const source = readFileSync(this.#replaced.get(name) ?? new URL(name), 'utf8');
    const cachedData = codeCache.get(source);
    const module = new SourceTextModule(source, {
      identifier: name,
      ...(cachedData !== undefined && { cachedData }),
      initializeImportMeta: (meta) => {
        meta.url = name;
        meta.resolve = (specifier) => import.meta.resolve(nameOf(specifier, name));
      },
      importModuleDynamically: (specifier) => this.#import(specifier, name),
    }) as SourceTextModule & { createCachedData(): Buffer };
    // A module from the cache cannot call `import()`.
    if (cachedData === undefined && !source.includes('import('))
      codeCache.set(source, module.createCachedData());
    return module;
  }

  #wrap(exports: Readonly<Record<string, unknown>>): Module {
    const update = (): void => {
      for (const [name, value] of Object.entries(exports)) module.setExport(name, value);
    };
    const module = new SyntheticModule(Object.keys(exports), () => {
      update();
      this.#updates.push(update);
    });
    return module;
  }

  /** Tests replace functions of built-in modules, and the wrappers hold copies of those. */
  #syncExports(): void {
    syncBuiltinESMExports();
    for (const update of this.#updates) update();
  }
}

/** Turns a path into a URL, and keeps the name of a package. */
function nameOf(specifier: string, parent: string): string {
  return /^[./]/u.test(specifier) ? new URL(specifier, parent).href : specifier;
}
