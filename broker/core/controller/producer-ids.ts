// Brokers get producer ids in blocks, so that InitProducerId needs no write to the metadata log. When a broker stops, the rest of
// its block is never used: a producer id must never be assigned twice.
//
// Nothing tells a controller that its metadata is a restored snapshot, which has forgotten the ids of running
// producers. So each controller skips a random number of ids before its first block.
//
// A cluster with mirrors skips to a random place among the high ids. Its producers share logs with those of other clusters: a producer of
// the source cluster keeps its id when it follows a failover, and two clusters may forward writes to one source. If two producers had the
// same id, the log could take a batch of one for a retry of the other, and drop it.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { Decision } from '../../../common/base/machine.ts';
import { producerIdsRecord } from '../../../common/protocol/generated/record/producer-ids-record.ts';
import { mirrorVersion } from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { producerIdSkipAfter } from '../metadata/feature-records/restore-state.ts';
import { apiError, noError, type ApiError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';

/** Same as in Kafka. */
const producerIdBlockSize = 1000;

const highIdsStart = 2 ** 32;
/** The high ids end far below those that mirrors reserve (`broker/core/partition/producer-id-ranges.ts`). */
const highBlocks = Math.floor(2 ** 33 / producerIdBlockSize);

/** No new producer gets an id below this one. */
export const lowestProducerId = ({ features }: Pick<MetadataImage, 'features'>): number =>
  (features.get(mirrorVersion) ?? 0) > 0 ? highIdsStart : 0;

/** The controller has no source of randomness, but each process of a broker has a random id. */
function randomBelow(count: number, { image, now }: ControllerView, brokerId: BrokerId): number {
  let value = Math.floor(now);
  for (const character of image.brokers.get(brokerId)!.incarnationId)
    value = (value * 131 + character.charCodeAt(0)) % count;
  return value;
}

function blockStart(view: ControllerView, brokerId: BrokerId): number {
  const next = view.image.nextProducerId;
  if (next < lowestProducerId(view.image))
    return highIdsStart + randomBelow(highBlocks, view, brokerId) * producerIdBlockSize;
  const skip = producerIdSkipAfter(next);
  return view.knowsProducerIds ? next : next + skip + randomBelow(skip, view, brokerId);
}

export interface AllocateProducerIdsCommand {
  readonly brokerId: BrokerId;
  readonly brokerEpoch: number;
}

export interface AllocateProducerIdsResult extends ApiError {
  readonly producerIdStart: number;
  readonly producerIdLen: number;
}

export function decideProducerIds(
  view: ControllerView,
  { brokerId, brokerEpoch }: AllocateProducerIdsCommand,
): Decision<MetadataRecord, AllocateProducerIdsResult> {
  const error = brokerEpochError(view, brokerId, brokerEpoch);
  if (error !== undefined) {
    return { records: [], response: { ...error, producerIdStart: -1, producerIdLen: 0 } };
  }
  const start = blockStart(view, brokerId);
  const value = producerIdsRecord({ brokerId, brokerEpoch, nextProducerId: start + producerIdBlockSize });
  return {
    records: [{ type: 'ProducerIdsRecord', value }],
    response: { ...noError, producerIdStart: start, producerIdLen: producerIdBlockSize },
  };
}

/** Rejects a stale broker epoch: the broker has registered again since. */
function brokerEpochError(
  view: ControllerView,
  brokerId: BrokerId,
  brokerEpoch: number,
): ApiError | undefined {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined) {
    return apiError('BROKER_ID_NOT_REGISTERED', `Broker ${brokerId} is not registered.`);
  }
  if (broker.epoch !== brokerEpoch) {
    return apiError(
      'STALE_BROKER_EPOCH',
      `Broker ${brokerId} has epoch ${broker.epoch}, not ${brokerEpoch}.`,
    );
  }
  return undefined;
}
