// The error that a producer gets for each error of the source cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode, errorName } from '../../../../../common/protocol/error-codes.ts';
import { failureOfSource } from './write-failures.ts';

const resultOf = (code: number): string => errorName(failureOfSource(code, null).errorCode);

test('errors about the brokers of the source cluster make the producer retry at this broker', () => {
  assert.equal(resultOf(errorCode.NOT_ENOUGH_REPLICAS), 'NOT_ENOUGH_REPLICAS');
  for (const code of [
    errorCode.NOT_LEADER_OR_FOLLOWER,
    errorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorCode.KAFKA_STORAGE_ERROR,
    errorCode.REQUEST_TIMED_OUT,
    errorCode.DUPLICATE_SEQUENCE_NUMBER,
  ])
    assert.equal(resultOf(code), 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', errorName(code));
});

test('a missing right of the mirror is no authorization error of the producer', () => {
  assert.equal(resultOf(errorCode.TOPIC_AUTHORIZATION_FAILED), 'POLICY_VIOLATION');
  assert.equal(resultOf(errorCode.CLUSTER_AUTHORIZATION_FAILED), 'POLICY_VIOLATION');
  assert.match(failureOfSource(errorCode.CLUSTER_AUTHORIZATION_FAILED, null).errorMessage, /IdempotentWrite/);
});

test('errors about a batch or its producer keep their code, with the message of the source cluster', () => {
  for (const code of [
    errorCode.MESSAGE_TOO_LARGE,
    errorCode.CORRUPT_MESSAGE,
    errorCode.INVALID_TIMESTAMP,
    errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    errorCode.UNKNOWN_PRODUCER_ID,
    errorCode.INVALID_PRODUCER_EPOCH,
    errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ]) {
    assert.equal(resultOf(code), errorName(code));
    assert.match(failureOfSource(code, 'the reason').errorMessage, /source cluster refused.*\(the reason\)/);
  }
  assert.match(
    failureOfSource(errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT, null).errorMessage,
    /enable\.idempotence=false/,
  );
});

test('a long message of the source cluster is shortened', () => {
  assert.ok(failureOfSource(errorCode.INVALID_RECORD, 'x'.repeat(40_000)).errorMessage.length < 2_000);
});
