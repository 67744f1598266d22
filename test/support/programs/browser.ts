/** Debian's headless Chromium, driven by Playwright. A test fails on an error of its page, or a violation of the Content-Security-Policy. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page, type ViewportSize } from 'playwright-core';

import { patienceMs } from '../patience.ts';

const desktop = { width: 1360, height: 860 };

interface View {
  readonly name: string;
  readonly colorScheme: 'light' | 'dark';
  readonly size: ViewportSize;
}

export const views: readonly View[] = [
  { name: 'light', colorScheme: 'light', size: desktop },
  { name: 'dark', colorScheme: 'dark', size: desktop },
  { name: 'narrow', colorScheme: 'light', size: { width: 400, height: 800 } },
];

export const startBrowser = (): Promise<Browser> =>
  chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium-headless-shell',
    // Grey edges of letters make screenshots smaller than coloured ones.
    args: ['--disable-gpu', '--disable-lcd-text'],
    timeout: patienceMs,
  });

/** A page with its own cookies, in a time zone that is not UTC. It is closed after the test. */
export async function newPage(browser: Browser, test: TestContext): Promise<Page> {
  const context = await browser.newContext({
    viewport: desktop,
    locale: 'en-US',
    timezoneId: 'Europe/Madrid',
    reducedMotion: 'reduce',
  });
  context.setDefaultTimeout(patienceMs);
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.stack ?? error.message));
  await page.addInitScript(
    `addEventListener('securitypolicyviolation', (event) => reportError(new Error('CSP: ' + event.violatedDirective + ' ' + event.blockedURI)))`,
  );
  test.after(async () => {
    await context.close();
    assert.deepEqual(faults, []);
  });
  return page;
}

/** The theme changes only colours, and the width changes none. The check of their contrast takes longest. */
const rulesOfView: Readonly<Record<string, object>> = {
  dark: { runOnly: ['color-contrast', 'link-in-text-block'] },
  narrow: { rules: { 'color-contrast': { enabled: false } } },
};

const findViolations = ({ name }: View): string =>
  `axe.run(${JSON.stringify({ resultTypes: ['violations'], preload: false, ...rulesOfView[name] })}).then(({ violations }) =>
  violations.flatMap(({ id, nodes }) => nodes.map((node) => id + ': ' + node.html + ' ' + node.failureSummary)))`;

/**
 * Checks the page in both themes and at 400 px: axe finds nothing, and the page does not scroll sideways. Each button with a trash can
 * says what it destroys. If CAUDAL_SCREENSHOTS names a folder, it gets a picture of each view.
 */
export async function assertAccessible(page: Page, name: string): Promise<void> {
  if (await page.evaluate('typeof axe === "undefined"'))
    await page.evaluate(readFileSync(fileURLToPath(import.meta.resolve('axe-core/axe.min.js')), 'utf8'));
  const folder = process.env['CAUDAL_SCREENSHOTS'];
  const faults: string[] = [];
  for (const view of views) {
    await page.emulateMedia({ colorScheme: view.colorScheme });
    await page.setViewportSize(view.size);
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    if (folder !== undefined) {
      mkdirSync(folder, { recursive: true });
      await page.screenshot({ path: join(folder, `${name}-${view.name}.png`), fullPage: true });
    }
    const found = await page.evaluate<string[]>(findViolations(view));
    if (await page.evaluate('document.documentElement.scrollWidth > innerWidth'))
      found.push('the page is too wide');
    faults.push(...found.map((fault) => `${name}, ${view.name}: ${fault}`));
  }
  await page.setViewportSize(desktop);
  for (const text of await page.locator('button:has([data-icon=trash])').allTextContents())
    if (!/\w \w/.test(text)) faults.push(`${name}: the button "${text}" does not say what it destroys`);
  assert.deepEqual(faults, []);
}
