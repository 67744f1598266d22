// Tests the limits of memory when many followers of one broker get old messages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemTimers as timers } from '../../../../common/os/timers.ts';
import { gzipWrapper, messageSet } from '../../../../test/support/wire/message-sets.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../../common/os/compression.ts';
import type { Compression } from '../../../../common/port/compression.ts';
import { converterFor } from './converted-messages.ts';

test('a broker has one decompressed wrapper in memory at a time', async () => {
  const steps: string[] = [];
  const compression: Compression = {
    ...nodeCompression,
    decompress(...input) {
      steps.push('decompress');
      return nodeCompression.decompress(...input);
    },
    compress(...input) {
      steps.push('compress');
      return nodeCompression.compress(...input);
    },
  };
  const context = { crc32c, compression, timers };
  const wrapper = gzipWrapper({ magic: 1 }, messageSet({ magic: 1 }));
  await Promise.all([1, 2].map(() => converterFor(context).convert(wrapper, 0)));
  assert.deepEqual(steps, ['decompress', 'compress', 'decompress', 'compress']);
});

test('a response is refused while too many bytes wait, and accepted afterwards', async () => {
  const converter = converterFor({ crc32c, compression: nodeCompression, timers });
  // The bytes after the message are no old entry, so they cost no work.
  const large = Buffer.alloc(32 << 20, 0x7f);
  const message = messageSet({ magic: 0 });
  message.copy(large);
  const results = await Promise.all([converter.convert(large, 0), converter.convert(message, 0)]);
  results.push(await converter.convert(message, 0));
  assert.deepEqual(
    results.map(({ kind }) => kind),
    ['converted', 'busy', 'converted'],
  );
});
