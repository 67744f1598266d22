/** Decides whether healthy brokers may restart for an update. `spec.updateWindows` and `spec.updateApproval` can postpone it. */
import type { WallMs } from '../../../common/base/brand.ts';
import { approveAnnotation } from '../../api/v1alpha1/group.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import * as names from '../objects/names.ts';
import type { StatefulSet } from '../objects/objects.ts';
import { mayUpdate } from './update-windows.ts';

/** Returns the same id for the same templates and settings of all brokers. */
const updateId = (wanted: readonly StatefulSet[]): string =>
  fingerprintOf(
    wanted.map(({ metadata, spec }) => {
      const { annotations } = spec.template.metadata;
      return [metadata.name, annotations[names.templateAnnotation], annotations[names.settingsAnnotation]];
    }),
  );

/** Returns what an update to the `wanted` StatefulSets waits for, for messages. Empty if it is allowed now. */
export function updatesWaitFor(
  { metadata, spec }: BrokerCluster,
  now: WallMs,
  wanted: readonly StatefulSet[],
): string {
  const { updateWindows = [], updateApproval = 'Automatic' } = spec;
  const id = updateId(wanted);
  if (updateApproval === 'Manual' && metadata.annotations?.[approveAnnotation] !== id)
    return `your approval: set the annotation ${approveAnnotation} to ${id}`;
  return mayUpdate(updateWindows, now) ? '' : `the window ${updateWindows.join(' or ')} (UTC)`;
}
