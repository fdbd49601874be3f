/** Opens pages in a real browser. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { findChromium } from '../support/requirements.js';

interface ShownPage extends AsyncDisposable {
  readonly page: Page;
  /** All errors that the page has logged or thrown. */
  readonly errors: readonly string[];
}

/** Opens HTML in a new offline browser and waits until the page is ready. */
export async function showPage(html: string, width: number): Promise<ShownPage> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-browser-'));
  const file = join(folder, 'page.html');
  await writeFile(file, html);
  const shown = await openPage(pathToFileURL(file).href, { width, offline: true });
  return {
    ...shown,
    async [Symbol.asyncDispose]() {
      await shown[Symbol.asyncDispose]();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Like `showPage`, for a page that already has a URL. */
export async function openPage(
  address: string,
  { width = 1400, offline = false }: { readonly width?: number; readonly offline?: boolean } = {},
): Promise<ShownPage> {
  const browser = await chromium.launch({
    executablePath: findChromium() ?? 'chromium',
    args: ['--no-sandbox'],
  });
  const page = await browser.newPage({ viewport: { width, height: 800 }, offline });
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (message) => errors.push(message.text()));
  await page.goto(address);
  await page.waitForSelector('html[data-ready]');
  return {
    page,
    errors,
    async [Symbol.asyncDispose]() {
      await browser.close();
    },
  };
}

/** A headless browser hides no tab by itself. */
export function setHidden(page: Page, isHidden: boolean): Promise<unknown> {
  return page.evaluate(`
    Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));`);
}
