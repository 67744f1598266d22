// Configurations in which the cluster and the operator keep their own state. AlterConfigs replaces all values of a resource, but its sender
// does not know about these configurations. So they are kept unless the request names them.

import { isOwnerConfig, resetHistoryConfig } from '../../../common/protocol/operator-memory.ts';
import { barrierConfig, outcomeConfig } from '../../../common/base/order-barrier.ts';
import { absenceConfig, demotedConfig, drainConfig } from '../config/broker-marks.ts';
import { replicatedMark } from '../config/replicated-default.ts';
import type { ConfigValues } from '../metadata/configs.ts';

export const ownerConfig = 'caudal.owner';

const stateConfigs: ReadonlySet<string> = new Set([
  'ssl.client.certificate.ids',
  replicatedMark,
  drainConfig,
  demotedConfig,
  absenceConfig,
  barrierConfig,
  outcomeConfig,
  ownerConfig,
  resetHistoryConfig,
]);

/** Returns the state among the values of one resource. */
export function stateIn(values: ConfigValues): ConfigValues {
  // The operator writes the replication factor of a topic that it owns. For other topics, it is an ordinary setting.
  const hasOwner = (values.get(ownerConfig) ?? '') !== '';
  return new Map(
    [...values].filter(
      ([name]) =>
        stateConfigs.has(name) || isOwnerConfig(name) || (hasOwner && name === 'caudal.replication.factor'),
    ),
  );
}
