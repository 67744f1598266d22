// Tests the size limit of the cache of loaded schemas.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SchemaCache } from './schema-cache.ts';

test('a schema that exceeds the limit alone is not kept, and evicts no other', async () => {
  const cache = new SchemaCache({ timeoutMs: 1, retryAfterMs: 1, now: () => 0 });
  const loaded: string[] = [];
  for (const key of ['small', 'huge', 'huge', 'small'])
    await cache.get(key, () => {
      loaded.push(key);
      return Promise.resolve({ characters: key === 'huge' ? 2 ** 24 : 1 });
    });
  assert.deepEqual(loaded, ['small', 'huge', 'huge']);
});
