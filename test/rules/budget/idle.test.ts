/** Limits the work of a broker without clients, since it wakes the processor and the disk for nothing. */
import { test } from 'node:test';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { MeasuredBroker } from './measured-broker.ts';

test('ten minutes without clients stay within their budget', async (context) => {
  const broker = await MeasuredBroker.start(context);
  await broker.requestAll(metadataApi, 12, [metadataRequest({ topics: null })]);
  broker.disconnect();
  broker.takeCosts();
  await broker.wait(600_000);
  broker.takeCosts().assertWithin({
    // broker/host/background-work.ts looks for a due checkpoint and for segments that a checkpoint has released: every 100 ms at first,
    // then every 5 s. The others are unused memory (every 10 s), compaction (every 15 s), retention (every 5 minutes) and expired
    // offsets of groups (every 10 minutes).
    timers: 2 * (50 + 120) + 60 + 43,
    // Every minute, a checkpoint replaces four files, even if nothing has changed.
    'asynchronous disk calls': 10 * 9,
    'synchronous disk calls': 10 * 20,
    'bytes written': 10 * 100,
  });
});
