// Real brokers beside consumers that stop reading. Without a budget, two dozen of them would end each broker.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { type LimitedBroker, LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { frozenReaders, frozenTlsReaders } from '../../support/accidents/frozen-readers.ts';
import { until } from '../../support/until.ts';

/** Version 1 of cgroups does not count these bytes, so the limit alone would not show them. */
function bytesInKernel({ ports }: LimitedBroker): number {
  const sockets = readFileSync('/proc/net/tcp', 'utf8').matchAll(/^ *\d+: \w+:(\w+) \S+ \w+ (\w+):/gm);
  return sockets
    .filter(([, port]) => [ports.plain, ports.tls].includes(Number.parseInt(port!, 16)))
    .reduce((sum, [, , bytes]) => sum + Number.parseInt(bytes!, 16), 0);
}

test('frozen readers with and without TLS end no broker, hold little in the kernel, and are closed', {
  skip: await skipWithoutLimits(),
}, async (context) => {
  const cluster = await LimitedCluster.start({ memoryMiB: 512 });
  context.after(() => cluster.remove());
  for (const accident of [frozenTlsReaders, frozenReaders]) {
    const readers = await accident(cluster, 100);
    context.after(() => readers.end());
    await cluster.bystander.untilAllProgress();
    for (const bytes of cluster.brokers.map(bytesInKernel))
      assert.ok(bytes > 0 && bytes < 48 << 20, `${bytes} bytes in the kernel`);
  }
  await until('each broker closes a frozen reader', () =>
    cluster.brokers.every(({ peer }) =>
      readFileSync(peer.logFile, 'utf8').includes('does not read its responses'),
    ),
  );
  await cluster.assertUnharmed();
});
