/** The page of APIs describes a cluster. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { pagePath } from './generated-page.ts';

test('the APIs that only a cluster serves are listed as supported', async () => {
  const page = await readFile(pagePath('reference/apis.md'), 'utf8');
  const [supported = '', unsupported = ''] = page.split('## APIs that are not supported');
  for (const name of [
    'DescribeQuorum',
    'AddRaftVoter',
    'RemoveRaftVoter',
    'UnregisterBroker',
    'Vote',
    'BrokerHeartbeat',
  ]) {
    assert.ok(supported.includes(`| ${name} |`), name);
    assert.ok(!unsupported.includes(`| ${name} |`), name);
  }
  assert.ok(unsupported.includes('| StreamsGroupHeartbeat |'));
});
