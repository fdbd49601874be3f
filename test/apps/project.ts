/** A user's project in a temporary folder, with electorate installed from its tarball. */
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { toolsFolder, type Tool } from './tools.js';
import { packagePath } from '../support/packages.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const pages = await Promise.all(
  ['state-machines', 'integration', 'replicas/replicas', 'replicas/deploying'].map((page) =>
    readFile(`${root}docs/${page}.md`, 'utf8'),
  ),
);

/** Returns the first code block of the documentation that begins with this file name in a comment. */
export function documentedFile(name: string): string {
  return documented(`\n((?://|#) ${name}\n[^]*?)\`\`\``);
}

/** Returns the first line of the documentation that begins with these words. */
export function documentedCommand(start: string): string {
  return documented(`\n(${start}.*)`);
}

function documented(pattern: string): string {
  const found = new RegExp(pattern, 'u').exec(pages.join(''))?.[1];
  if (found === undefined) throw new Error(`No page shows ${pattern}`);
  return found;
}

/** Packs and installs the package once. Projects are copies of that installation. */
export class Installation implements AsyncDisposable {
  readonly #folder: string;
  readonly tarball: string;

  private constructor(folder: string, tarball: string) {
    this.#folder = folder;
    this.tarball = tarball;
  }

  static async create(): Promise<Installation> {
    const folder = await mkdtemp(join(tmpdir(), 'electorate-apps-'));
    try {
      const tarball = join(folder, (await npm(root, 'pack', '--pack-destination', folder)).stdout.trim());
      const template = join(folder, 'template');
      await mkdir(template);
      await writeFile(join(template, 'package.json'), '{}');
      await npm(template, 'install', '--prefer-offline', '--no-audit', '--no-fund', tarball);
      return new Installation(folder, tarball);
    } catch (error) {
      await rm(folder, { recursive: true });
      throw error;
    }
  }

  /** Creates a project that has this tool and these files. */
  async project(tool: Tool | null, files: Readonly<Record<string, string>>): Promise<Project> {
    const path = await mkdtemp(join(this.#folder, 'app-'));
    await cp(join(this.#folder, 'template'), path, { recursive: true, verbatimSymlinks: true });
    const project = new Project(path);
    if (tool !== null) await project.add(tool);
    for (const [name, text] of Object.entries(files)) await writeFile(join(path, name), text);
    return project;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function npm(cwd: string, ...args: string[]): Promise<{ stdout: string }> {
  return promisify(execFile)('npm', ['--silent', '--ignore-scripts', ...args], { cwd, timeout: 240_000 });
}

/** Links the packages and commands of a tool into a project, which is much faster than installing them. */
async function linkMissing(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  const present = new Set(await readdir(to));
  for (const name of await readdir(from)) {
    if (name === '.bin' || name.startsWith('@')) await linkMissing(join(from, name), join(to, name));
    else if (!present.has(name)) await symlink(join(from, name), join(to, name));
  }
}

export class Project {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Runs a shell command, and returns its stdout and then its stderr. Rejects with both if the command fails. */
  async run(command: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
    const PATH = [dirname(process.execPath), join(this.path, 'node_modules/.bin'), process.env['PATH']].join(
      delimiter,
    );
    // Without the variables of the npm and AVA that run this test, which would mislead the project's tools.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(?:npm_(?!config_(?:registry|cache))|NODE_ENV|AVA_)/u.test(name),
    );
    const options = {
      cwd: this.path,
      env: { ...Object.fromEntries(inherited), PATH, NO_COLOR: '1', ...env },
      timeout: 600_000,
    };
    // The commands of the tools are on the PATH, so `npx` would only add a process that a timeout cannot reach.
    const script = `exec ${command.replace(/^npx /u, '')}`;
    return await new Promise((resolve, reject) => {
      execFile('sh', ['-c', script], options, (error, stdout, stderr) =>
        error === null
          ? resolve(stdout + stderr)
          : reject(new Error(`${command} failed:\n${stdout}${stderr}`)),
      );
    });
  }

  /** Makes the packages and commands of tools available. Tools of one call can import each other. */
  async add(...tools: readonly Tool[]): Promise<void> {
    await linkMissing(join(await toolsFolder(...tools), 'node_modules'), join(this.path, 'node_modules'));
  }

  /** Adds the types of Node.js, which every TypeScript project has. */
  async addNodeTypes(): Promise<void> {
    await mkdir(join(this.path, 'node_modules/@types'), { recursive: true });
    await symlink(packagePath('@types/node'), join(this.path, 'node_modules/@types/node'));
  }
}
