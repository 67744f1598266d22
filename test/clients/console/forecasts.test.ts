/** The forecasts of loss for the groups of `caudal dev --demo`, in the API and in Chromium. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import type { GroupDetail } from '../../../console/api/groups.ts';
import { brokerEnvironment, caudalCommand } from '../../support/caudal.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { startConsole } from '../../support/console/console.ts';
import { patienceMs } from '../../support/patience.ts';
import { stopChild } from '../../support/process.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';

test('the demo warns of the loss of analytics on the overview and the list, and never of one of fraud-check', async (context) => {
  const args = ['dev', '--port=0', '--output=json', '--demo', '--no-console'];
  const child = spawn(caudalCommand, args, { stdio: ['ignore', 'pipe', 'pipe'], env: brokerEnvironment() });
  const dev = new CommandProcess(child, 'demo', patienceMs);
  context.after(() => stopChild(child, 'SIGTERM', patienceMs));
  await dev.until(() => dev.out.length > 0);
  const { bootstrapServers } = JSON.parse(dev.out[0]!) as { readonly bootstrapServers: string };
  const [running, browser] = await Promise.all([
    startConsole({ bootstrap: bootstrapServers }),
    startBrowser(),
  ]);
  try {
    const page = await newPage(browser, context);
    for (const [address, table] of [
      ['', 'Lagging groups'],
      ['groups', 'Groups'],
    ] as const) {
      await page.goto(running.url + address);
      await page.getByText(/^The group analytics loses records in /).waitFor();
      const first = page.getByRole('table', { name: table, exact: true }).locator('tbody tr').first();
      assert.match(await first.innerText(), /^analytics\s+records expire in /);
      assert.equal(await page.getByText('The group fraud-check').count(), 0);
      await assertAccessible(page, `forecasts in ${table}`);
    }
    // The group commits every three seconds.
    for (let answer = 0; answer < 8; answer++, await sleep(500)) {
      const { lagMs = 0, partitions } = await running.json<GroupDetail>('/groups/fraud-check');
      assert.ok(lagMs > 1_800_000, String(lagMs));
      assert.deepEqual(
        partitions.flatMap(({ expiresInMs }) => expiresInMs ?? []),
        [],
      );
    }
  } finally {
    await running.stop();
    context.after(() => browser.close());
  }
});
