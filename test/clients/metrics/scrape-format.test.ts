// Prometheus accepts the text of the metrics of a running broker.

import { test } from 'node:test';

import { assertPromtoolAccepts } from '../../support/programs/promtool.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { scrape, startBroker } from './scraped-broker.ts';

test('promtool accepts the metrics of a broker with traffic', { timeout: 600_000 }, (context) =>
  assertPromtoolAccepts(context, async () => {
    const broker = await startBroker(context);
    const client = await WireClient.connect(broker.address('kafka'));
    await client.createTopic('orders');
    await client.append('orders', batchOf([record('a')]));
    await client.fetch('orders', { offset: 0 });
    await client.close();
    return scrape(broker);
  }),
);
