// A lookup by timestamp beside a truncation makes the client ask again, and leaves no removed timestamp in the indexes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../../common/base/brand.ts';
import { silentLogger } from '../../../../common/port/logger.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { LogFixture, timedBatch } from '../../../../test/sim/log/log-fixture.ts';
import { noCompression } from '../../../../test/sim/world/no-compression.ts';
import { StoredPartition } from '../../../log/stored-partition.ts';
import { TimestampLookups } from './timestamp-lookups.ts';

for (const hasAllTimes of [true, false])
  test(`a truncation during ${hasAllTimes ? 'the search' : 'the scan for the newest timestamp'} gives a retriable error`, async () => {
    const fixture = new LogFixture();
    for (const time of [10, 20, 30]) fixture.append(timedBatch([time]));
    const { log } = fixture;
    const segment = log.segments[0]!;
    if (!hasAllTimes) segment.indexes.reset('none');
    const file = log.context.files.use(segment.logPath);
    const read = file.read.bind(file);
    file.read = async (into, position) => {
      file.read = read;
      const count = await read(into, position);
      log.truncateAt(0, 2 * timedBatch([10]).length, 2 as Offset);
      return count;
    };
    const lookUps = new TimestampLookups({ compression: noCompression, logger: silentLogger, lookUpsMax: 1 });
    const partition = { stored: new StoredPartition(log, false) };
    assert.equal(await lookUps.find(partition, 25, 3), errorCode.NOT_LEADER_OR_FOLLOWER);
    assert.deepEqual([segment.knownMaxTimestamp, log.isDamaged], [20, false]);
  });
