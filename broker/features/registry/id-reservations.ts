// Before the leader gives an id, the metadata must have a *reservation* up to that id. The metadata survives an unclean election and the
// deletion of the topic. So after such a loss the registry knows an id above all lost ones, however many they were.

import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { controllersIn } from '../../core/metadata/keyed-records.ts';
import {
  reservationFeature,
  reservedSchemaIdsOf,
} from '../../core/metadata/feature-records/schemas-topic.ts';
import type { StoredId } from './rules/changes.ts';
import { firstRangeId, rangeCount } from './rules/id-ranges.ts';
import { registryLimits } from './rules/registry-limits.ts';
import { type ControllerGate, ProposalError } from '../../host/controller/controller-gate.ts';
import { idsPerLoss } from './id-jumps.ts';
import type { LedPlace } from './topic-place.ts';

/** The size of a reservation from `firstRangeId` on. A cluster uses only every 10,000th id there, so this is room for 100 schemas. */
const rangeBlock = 100 * rangeCount;

/** True if all controllers know ReserveSchemaIds. Apache Kafka and older releases close the connection at that request. */
const mayReserve = ({ keyed }: MetadataImage): boolean =>
  controllersIn(keyed).every(({ features }) => features.some(({ name }) => name === reservationFeature.name));

/** Each loss skips the first `idsPerLoss` ids anyway. So a small registry reserves nothing. */
export const lacksReservation = (image: MetadataImage, { context, id }: StoredId): boolean =>
  id > Math.max(idsPerLoss, reservedSchemaIdsOf(image).get(context) ?? 0) && mayReserve(image);

/** Resolves to true if the controller has committed the reservation. */
export async function reserve(
  controller: ControllerGate,
  { topicId, leaderEpoch }: LedPlace,
  { context, id }: StoredId,
): Promise<boolean> {
  const block = id < firstRangeId ? idsPerLoss : rangeBlock;
  const highestId = Math.min(Math.ceil(id / block) * block, registryLimits.number);
  try {
    const response = await controller.propose('reserveSchemaIds', {
      topicId,
      leaderEpoch,
      context,
      highestId,
    });
    return response.errorCode === errorCode.NONE;
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error;
    return false;
  }
}
