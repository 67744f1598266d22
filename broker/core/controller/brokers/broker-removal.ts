// UnregisterBroker removes a broker that will not return. Its replicas stay assigned to it until a reassignment moves them. If it
// registers again with the same data, they are used again.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { unregisterBrokerRecord } from '../../../../common/protocol/generated/record/unregister-broker-record.ts';
import { absenceConfig, demotedConfig, drainConfig, markDeletions } from '../../config/broker-marks.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { apiError, noError, type ApiError } from '../api-error.ts';
import type { ControllerView } from '../controller-view.ts';
import { PartitionChanges } from '../partition-changes.ts';

export interface UnregisterBrokerCommand {
  readonly brokerId: BrokerId;
}

export function decideBrokerRemoval(
  view: ControllerView,
  { brokerId }: UnregisterBrokerCommand,
): Decision<MetadataRecord, ApiError> {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined) {
    const message = `Broker ID ${brokerId} is not currently registered`;
    return { records: [], response: apiError('BROKER_ID_NOT_REGISTERED', message) };
  }
  const value = unregisterBrokerRecord({ brokerId, brokerEpoch: broker.epoch });
  const changes = new PartitionChanges(view, [
    { type: 'UnregisterBrokerRecord', value },
    // A new broker may get this ID later.
    ...markDeletions(view.image, brokerId, [drainConfig, demotedConfig, absenceConfig]),
  ]);
  changes.adaptReplicasOf(brokerId);
  return { records: changes.records, response: noError };
}
