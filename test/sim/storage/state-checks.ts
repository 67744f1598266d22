// Compares what a log knows without a read with a replay of its plain list: its end, its leader epochs, its
// producers and its last stable offset. Producers are judged by the answers that their next requests would
// get.

import assert from 'node:assert/strict';
import type { ProducerBatch, ProducerState } from '../../../broker/core/partition/producer-state.ts';
import type { Segment } from '../../../broker/log/segment/segment.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { batchBytes, batchHeaderBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import type { ModelledLog } from './modelled-log.ts';
import { isMarker, type PlainBatch, type PlainProducer } from './plain-log.ts';

/** The protocol lets a producer have so many batches in flight. */
const retriesMax = 5;

const retryOf = ({ producerId, producerEpoch, baseSequence, records, kind }: PlainBatch): ProducerBatch => ({
  producerId,
  producerEpoch,
  baseSequence,
  recordsCount: records.length,
  transactional: kind === 'transactional',
});

/**
 * An excuse: the producer has expired, and its batches are deleted. A start may bring it back by its marker alone.
 * It must then begin at sequence 0, as in a log of Kafka that begins with that marker.
 */
function hasOnlyMarker({ log }: ModelledLog, producerId: number, { all, sent }: PlainProducer): boolean {
  const marker = all.at(-1)!;
  const isDeleted = (sent.at(-1)?.nextOffset ?? Infinity) <= log.logStartOffset;
  const mayBeAlone = isMarker(marker) && marker.mayBeForgotten && isDeleted;
  return mayBeAlone && log.producers.get(producerId)?.batches.length === 0;
}

function checkProducer(state: ProducerState, producerId: number, producer: PlainProducer): void {
  const { all, sent, open, epoch, nextSequence } = producer;
  const last = all.at(-1)!;
  const wrong = `producer ${producerId} is wrong`;
  assert.equal(state.isInTransaction(producerId, epoch), open.length > 0, `the transaction of ${wrong}`);
  const next = { ...retryOf(last), baseSequence: nextSequence, recordsCount: 1 };
  if (last.mayBeForgotten && state.get(producerId) === undefined) return;
  assert.equal(state.check(next).kind, 'fresh', `${wrong}: its next batch is not stored`);
  assert.equal(
    state.check({ ...next, baseSequence: nextSequence + 9 }).kind,
    'out-of-order',
    `${wrong}: it may skip batches`,
  );
  assert.equal(
    state.check({ ...next, producerEpoch: epoch - 1 }).kind,
    'stale-epoch',
    `${wrong}: it is not fenced`,
  );
  for (const batch of sent.slice(-retriesMax)) {
    if (batch.mayBeForgotten || (batch.cleanableAt !== undefined && batch !== last)) continue;
    const verdict = state.check(retryOf(batch));
    const offset = verdict.kind === 'duplicate' ? verdict.batch.baseOffset : verdict.kind;
    assert.equal(offset, batch.baseOffset, `${wrong}: a retry of offset ${batch.baseOffset} gets ${offset}`);
  }
}

function checkProducers(modelled: ModelledLog, count: (name: string) => void): void {
  const { log, plain, now } = modelled;
  plain.noteIdleProducers(now);
  const { producers } = plain.replay;
  const stable = Math.min(log.producers.transactions.firstOffset(plain.end), plain.end);
  const expected = plain.stableOffset(plain.end);
  assert.equal(
    Math.max(stable, log.logStartOffset),
    Math.max(expected, log.logStartOffset),
    `the last stable offset is ${stable}, not ${expected}`,
  );
  for (const [producerId, producer] of producers) {
    const isExcused = hasOnlyMarker(modelled, producerId, producer);
    if (isExcused) count('excused sequences');
    checkProducer(log.producers, producerId, isExcused ? { ...producer, nextSequence: 0 } : producer);
  }
  for (const { producerId } of log.producers.active())
    assert.ok(producers.has(producerId), `producer ${producerId} is wrong: the log has no batch of it`);
}

/**
 * Kafka's tools and the cleaner read whole files. So a segment must not end with the bytes of a refused
 * batch, which a fetch would skip.
 */
export function checkFiles({ log, process }: ModelledLog, segments: readonly Segment[] = log.segments): void {
  let end = 0;
  for (const { baseOffset, logPath, size } of segments) {
    assert.ok(end <= baseOffset, `the file before ${logPath} has a batch up to offset ${end}`);
    const bytes = size === 0 ? new Uint8Array(0) : process.disk.readFile(logPath);
    let at = 0;
    for (; at + batchHeaderBytes <= bytes.length; at += Math.max(batchHeaderBytes, batchBytes(bytes, at)))
      end = batchLastOffset(bytes, at) + 1;
    assert.equal(at, bytes.length, `the file ${logPath} ends within a batch`);
  }
}

export function checkState(modelled: ModelledLog, count: (name: string) => void): void {
  const { log, plain } = modelled;
  assert.equal(log.logEndOffset, plain.end, `the log ends at ${log.logEndOffset}, not at ${plain.end}`);
  assert.ok(log.logStartOffset >= plain.startMin, `deleted records return below ${plain.startMin}`);
  assert.ok(plain.acknowledgedEnd <= plain.end, `offsets beyond the end ${plain.end} are acknowledged`);
  assert.equal(log.quarantined.size, 0, `${log.name} has a quarantined position`);
  for (const { baseOffset, nextOffset, leaderEpoch } of plain.batches) {
    if (nextOffset <= log.logStartOffset) continue;
    const epoch = log.epochs.epochFor(Math.max(baseOffset, log.logStartOffset) as Offset);
    assert.equal(epoch, leaderEpoch, `the leader epoch at ${baseOffset} is ${epoch}, not ${leaderEpoch}`);
  }
  assert.ok((log.epochs.latest()?.startOffset ?? 0) <= plain.end, 'a leader epoch begins after the log end');
  if (!modelled.hasLostProducers) checkProducers(modelled, count);
}
