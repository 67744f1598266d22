/** A broker that ends with its test, and the text of its metrics. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

import { BrokerCommand } from '../../support/brokers/broker-command.ts';

export async function startBroker(
  context: TestContext,
  env: Readonly<Record<string, string>> = {},
): Promise<BrokerCommand> {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-metrics-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const broker = await BrokerCommand.start({ dataDir: join(folder, 'data'), env });
  context.after(() => broker.child.kill('SIGKILL'));
  return broker;
}

export async function scrape(broker: BrokerCommand): Promise<string> {
  const answer = await fetch(`http://${broker.address('admin')}/metrics`);
  assert.equal(answer.status, 200);
  return answer.text();
}
