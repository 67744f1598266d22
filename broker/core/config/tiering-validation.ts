// Kafka's rules for the settings of a tiered topic. They apply only with a bucket: without one, every combination was always accepted.

import type { ConfigValues } from '../metadata/configs.ts';
import { type BrokerConfigLayers, effectiveTopicConfig } from './effective-config.ts';

const concerned = /^(remote\.|local\.retention\.|retention\.)/;

interface LimitValues {
  readonly unit: 'ms' | 'bytes';
  readonly total: number;
  readonly local: number;
  readonly lag: number;
}

function limitProblem({ unit, total, local, lag }: LimitValues, isCopyDisabled: boolean): string | undefined {
  if (total >= 0 && (local === -1 || local > total))
    return `local.retention.${unit} (${local}) must not exceed retention.${unit} (${total}).`;
  const kept = local === -2 ? total : local;
  if (kept >= 0 && lag > kept)
    return `remote.copy.lag.${unit} (${lag}) must not exceed the local retention (${kept}).`;
  return isCopyDisabled && kept !== total
    ? `With remote.log.copy.disable=true, local.retention.${unit} must be -2 or equal retention.${unit}.`
    : undefined;
}

/** `changed` has the names whose values differ between `stored` and `overrides`. */
export function tieringProblem(
  overrides: ConfigValues,
  stored: ConfigValues,
  changed: ReadonlySet<string>,
  layers: BrokerConfigLayers,
): string | undefined {
  if (!layers.static.get('caudal.remote.url') || !changed.values().some((name) => concerned.test(name)))
    return undefined;
  const config = effectiveTopicConfig(overrides, layers);
  if (!config.remoteStorageEnable) {
    const wasEnabled =
      stored.has('remote.storage.enable') && effectiveTopicConfig(stored, layers).remoteStorageEnable;
    return wasEnabled && !config.remoteLogDeleteOnDisable
      ? 'To stop uploads and keep the records in the bucket, set remote.log.copy.disable=true. To delete them, set remote.log.delete.on.disable=true together with remote.storage.enable=false.'
      : undefined;
  }
  // A tool that creates a topic does not know that caudal.remote.all.topics makes it tiered.
  if (!overrides.has('remote.storage.enable')) return undefined;
  const limits: readonly LimitValues[] = [
    {
      unit: 'bytes',
      total: config.retentionBytes,
      local: config.localRetentionBytes,
      lag: config.remoteCopyLagBytes,
    },
    { unit: 'ms', total: config.retentionMs, local: config.localRetentionMs, lag: config.remoteCopyLagMs },
  ];
  return limits
    .map((one) => limitProblem(one, config.remoteLogCopyDisable))
    .find((problem) => problem !== undefined);
}
