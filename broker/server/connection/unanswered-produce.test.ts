// The start of a frame tells if its request has acks=0, in each version that the generated codec writes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { produceApi, produceRequest } from '../../../common/protocol/generated/produce.ts';
import { metadata, produce } from '../../../test/support/server/connection-bench.ts';
import { encodeRequest } from '../../../test/support/server/endpoint.ts';
import { isUnansweredProduce } from './unanswered-produce.ts';

const isUnanswered = (bytes: Uint8Array): boolean =>
  isUnansweredProduce({ bytes, start: 4, end: bytes.length, chunk: undefined });

test('only acks=0 counts, in each version', () => {
  for (let version = 0; version <= produceApi.maxVersion; version++)
    for (const transactionalId of version < 3 ? [null] : [null, '', 'payments'])
      for (const acks of [-1, 0, 1]) {
        const body = produceRequest({ acks, transactionalId });
        const frame = encodeRequest({ api: produceApi, version, correlationId: 0, body });
        assert.equal(isUnanswered(frame), acks === 0, `version ${version}, acks=${acks}`);
      }
});

test('other requests and frames that are cut off do not count', () => {
  assert.equal(isUnanswered(metadata(0)), false);
  assert.equal(isUnanswered(produce(0, 0).subarray(0, 13)), false);
});
