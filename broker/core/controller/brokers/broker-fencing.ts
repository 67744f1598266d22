// Fencing of brokers whose session has ended or whose process has died. New leaders and the fencing are in one batch, so that no
// image has a leader that is fenced.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import {
  brokerRegistrationChangeRecord,
  type BrokerRegistrationChangeRecord,
} from '../../../../common/protocol/generated/record/broker-registration-change-record.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import type { BrokerImage } from '../../metadata/brokers.ts';
import type { ControllerView } from '../controller-view.ts';
import { PartitionChanges } from '../partition-changes.ts';

export interface FenceBrokersCommand {
  /** With their epochs, because a broker may have registered again since. */
  readonly brokers: readonly { readonly brokerId: BrokerId; readonly brokerEpoch: number }[];
}

export interface FenceBrokersResult {
  /** Without brokers that were fenced already, or have registered again. */
  readonly fenced: readonly BrokerId[];
}

export function decideBrokerFencing(
  view: ControllerView,
  command: FenceBrokersCommand,
): Decision<MetadataRecord, FenceBrokersResult> {
  const brokers = new Set<BrokerImage>();
  for (const { brokerId, brokerEpoch } of command.brokers) {
    const broker = view.image.brokers.get(brokerId);
    if (broker?.epoch === brokerEpoch && !broker.fenced) brokers.add(broker);
  }
  const records = [...brokers].map((broker) => registrationChange(broker, { fenced: 1 }));
  const changes = new PartitionChanges(view, records);
  for (const { id } of brokers) changes.adaptReplicasOf(id);
  return { records: changes.records, response: { fenced: [...brokers].map(({ id }) => id) } };
}

type RegistrationFields = Pick<
  Partial<BrokerRegistrationChangeRecord>,
  'fenced' | 'inControlledShutdown' | 'cordonedLogDirs'
>;

export const registrationChange = (
  { id, epoch }: BrokerImage,
  fields: RegistrationFields,
): MetadataRecord => ({
  type: 'BrokerRegistrationChangeRecord',
  value: brokerRegistrationChangeRecord({ brokerId: id, brokerEpoch: epoch, ...fields }),
});

/** Returns the record that changes the state of a broker, and the changes of its partitions that follow from it. */
export const changedRegistration = (
  view: ControllerView,
  broker: BrokerImage,
  fields: RegistrationFields,
): readonly MetadataRecord[] => withPartitions(view, broker, registrationChange(broker, fields));

/** Returns a record about a broker, and the changes of its partitions that follow from it. */
export function withPartitions(
  view: ControllerView,
  broker: BrokerImage,
  record: MetadataRecord,
): readonly MetadataRecord[] {
  const changes = new PartitionChanges(view, [record]);
  changes.adaptReplicasOf(broker.id);
  return changes.records;
}
