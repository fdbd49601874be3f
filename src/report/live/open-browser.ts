/** Opens a URL in the user's default browser. */
import { spawn } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const openers: Partial<Record<NodeJS.Platform, readonly [command: string, ...args: string[]]>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
  linux: ['xdg-open'],
};

/** The path of the HTML file that redirects the browser to the live page, or null if there is none. */
let redirectFile: string | null = null;

/** Whether a person can see a browser: stdout is a terminal, and there is a display. */
export function canOpenBrowser(): boolean {
  const hasScreen = process.platform !== 'linux' || process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY'];
  return Boolean(process.stdout.isTTY && hasScreen);
}

/** Opens a page that this program has made, if {@link canOpenBrowser}. Callers print the URL as well. */
export function openBrowser(address: string): void {
  const [command, ...args] = openers[process.platform] ?? [];
  if (command === undefined || !canOpenBrowser()) return;
  const shown = address.startsWith('file:') ? address : writeRedirectFile(address);
  if (shown === null) return;
  // On Windows, `cmd` would run the text after an `&` as another command.
  const opened = spawn(command, [...args, shown.replaceAll('&', '%26')], { stdio: 'ignore', detached: true });
  opened.on('error', removeRedirectFile);
  opened.unref();
}

/** Deletes the redirect file. The server calls this when a browser requests the page. */
export function removeRedirectFile(): void {
  try {
    if (redirectFile !== null) rmSync(redirectFile, { force: true });
  } catch {
    // A leftover file is harmless: its URL stops working when this process exits.
  }
  redirectFile = null;
}

/**
 * Writes a redirect file that only this user can read. The URL contains a secret token, and other users could
 * read it from the browser's command line. The file goes in the home folder because sandboxed browsers cannot
 * read temporary or hidden files. Returns null if that folder is not writable.
 */
function writeRedirectFile(address: string): string | null {
  const file = join(homedir(), `electorate-${crypto.randomUUID()}.html`);
  try {
    writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0; url=${address}">\n`, {
      mode: 0o600,
      flag: 'wx',
    });
  } catch {
    return null;
  }
  redirectFile = file;
  process.once('exit', removeRedirectFile);
  return pathToFileURL(file).href;
}
