/** The shell and the shared components in Chromium, behind a reverse proxy with a path prefix. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';

import { buildConsole } from '../../../scripts/build-console.ts';
import { startConsole } from '../../support/console/console.ts';
import { startSecuredBroker } from '../../support/console/secured.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { until } from '../../support/until.ts';

// Like nginx with its defaults, it removes the prefix and replaces the header Host.
const proxy = createServer((incoming, outgoing) => {
  const { host, origin } = new URL(running.url);
  if (!incoming.url!.startsWith('/kafka/')) return void outgoing.writeHead(404).end();
  const options = { method: incoming.method, headers: { ...incoming.headers, host } };
  const forwarded = request(origin + incoming.url!.slice('/kafka'.length), options, (answer) =>
    answer.pipe(outgoing.writeHead(answer.statusCode!, answer.headers)),
  );
  incoming.pipe(forwarded).on('error', () => outgoing.destroy());
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');
const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/kafka/`;
const [secured, browser, folder] = await Promise.all([
  startSecuredBroker(),
  startBrowser(),
  temporaryFolder('gallery'),
]);
const clusterName = `<img src=x onerror=alert(1)> إنتاج ${'W'.repeat(80)}`;
const running = await startConsole(secured.broker, {
  args: [...secured.args, '--public-url', url, '--cluster-name', clusterName],
});
const chunks = await buildConsole(folder, 'test/clients/console/gallery.tsx');
after(async () => {
  await browser.close();
  proxy.close().closeAllConnections();
  await Promise.all([running.stop(), secured.remove(), removeFolder(folder)]);
});

async function signIn(page: Page, password = 'ann-secret'): Promise<void> {
  await page.getByLabel('Username').fill('ann');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
}

/** The real console, but its script is that of the gallery. */
async function openGallery(context: TestContext): Promise<Page> {
  const page = await newPage(browser, context);
  const body = gunzipSync(readFileSync(join(folder, `${chunks[0]!.fileName}.gz`)));
  await page.route('**/assets/main-*.js', (route) => route.fulfill({ body, contentType: 'text/javascript' }));
  await page.goto(url);
  await signIn(page);
  await page.getByRole('heading', { name: 'Components' }).waitFor();
  return page;
}

test('a user signs in at a shared address, keeps the theme, and signs out; the first page is small', async (context) => {
  const page = await newPage(browser, context);
  await page.goto(`${url}?q=a`);
  await signIn(page, 'wrong');
  assert.match(await page.getByRole('alert').innerText(), /did not accept/);
  await assertAccessible(page, 'sign-in');
  await signIn(page);
  await page.getByText('Connected', { exact: true }).waitFor();
  assert.equal(page.url(), `${url}?q=a`);
  assert.equal(await page.evaluate('document.cookie'), '');
  await page.getByRole('heading', { level: 1 }).waitFor();
  const bytes = await page.evaluate<number>(
    'performance.getEntries().reduce((sum, entry) => sum + (entry.encodedBodySize ?? 0), 0)',
  );
  assert.ok(bytes > 10_000 && bytes < 200_000, `${bytes} bytes`);
  await page.getByRole('button', { name: 'Use the dark theme' }).click();
  await page.reload();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  assert.equal(await page.evaluate('getComputedStyle(document.body).colorScheme'), 'dark');
});

test('the name of the cluster is text in the title and the header, also before the sign-in and on a narrow screen', async (context) => {
  const page = await newPage(browser, context);
  const assertNamed = async (title: string): Promise<void> => {
    await page.getByText(clusterName, { exact: true }).waitFor();
    await until(
      `the title is that of ${title}`,
      async () => (await page.title()) === `${title} · ${clusterName} · Caudal`,
    );
    assert.equal(await page.locator('img').count(), 0);
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), 'the name fits');
  };
  await page.goto(`${url}topics`);
  await assertNamed('Sign in');
  await signIn(page);
  await page.getByRole('heading', { name: 'Topics', exact: true }).waitFor();
  await assertNamed('Topics');
  await page.setViewportSize({ width: 400, height: 700 });
  await assertNamed('Topics');
});

test('the components are accessible, names stay text, and a table keeps its state in the address', async (context) => {
  const page = await openGallery(context);
  await assertAccessible(page, 'gallery');
  assert.equal(
    await page.getByText('2030-01-31 12:00:00').getAttribute('title'),
    '2030-01-31 11:00:00.000 UTC',
  );
  for (const [link, title] of [
    ['<b>a/b</b>', '<b>a/b</b>'],
    ['Dots', '..'],
  ] as const) {
    await page.getByRole('link', { name: link }).click();
    await page.getByRole('heading', { name: title, exact: true }).waitFor();
  }
  await page.getByLabel('Search topics').fill('orders-99');
  await page.getByRole('button', { name: 'End offset' }).click();
  await page.getByRole('button', { name: 'Next page' }).click();
  assert.equal(page.url(), `${url}topics/~..?q=orders-99&sort=-end&page=2`);
  await page.reload();
  await page.getByText('6–10 of 111').waitFor();
  assert.match(
    await page.getByRole('table', { name: 'Topics' }).getByRole('row').nth(1).innerText(),
    /^orders-9994\b.*1,152,921,504,606,856,970$/s,
  );
});

test('a confirmation needs the name and works by keyboard; a stopped cluster is reported; an ended session asks again', async (context) => {
  const page = await openGallery(context);
  await page.getByRole('button', { name: 'Delete topic' }).press('Enter');
  await page.getByRole('dialog').waitFor();
  await page.keyboard.type('order');
  assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Delete topic' }).isDisabled());
  await assertAccessible(page, 'dialog');
  await page.keyboard.type('s\n');
  await page.getByText('Deleted orders').waitFor();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.equal(await page.evaluate('document.activeElement.textContent'), 'Delete topic');
  await secured.broker.kill();
  await page.clock.install();
  await page.reload();
  assert.match(await page.getByRole('alert').innerText(), /The cluster does not answer/);
  await page.context().clearCookies();
  await page.clock.fastForward(5000);
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
});
