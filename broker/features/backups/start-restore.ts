// Connects the start of a node with a restore from the bucket. Its code is loaded only when there is something to restore.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { ConfigCache } from '../../core/config/config-cache.ts';
import type { RestoreFounder } from '../../host/formation/formation.ts';
import type { NodeRestore } from './restore/node-restore.ts';
import type { RestoreOptions } from './restore/restore-run.ts';
import { hasReplicasInBucket } from '../../host/restored-folder.ts';
import type { StorageOptions } from '../../host/storage.ts';
import type { LoadedConfig } from '../../config.ts';
import type { BrokerPorts } from '../../ports.ts';

export interface StartRestoreOptions extends Pick<RestoreOptions, 'ending' | 'onProgress'> {
  readonly ports: BrokerPorts;
  readonly loaded: LoadedConfig;
  readonly clusterId: string | undefined;
  readonly nodeId: BrokerId;
  readonly configs: ConfigCache;
}

export interface StartRestore extends Required<Pick<StorageOptions, 'restoreLogs'>> {
  /** Undefined without `caudal.remote.restore` and `caudal.remote.clone.url`. */
  readonly found: RestoreFounder | undefined;
}

export function startRestore(options: StartRestoreOptions): StartRestore {
  const { ports, loaded, clusterId, nodeId, configs } = options;
  const { caudalRemoteRestore: origin, caudalRemoteRestoreBrokers: named } = loaded.config;
  const directory = loaded.dataDirectories[0]!;
  const restore = async (): Promise<NodeRestore> =>
    new (await import('./restore/node-restore.ts')).NodeRestore(
      {
        ...options,
        bucket: ports.bucket,
      },
      ports.cloneOrigin,
    );
  const found: RestoreFounder = async (directoryId, met) => {
    const brokers = named.length > 0 ? named.map(Number) : [...met.keys()];
    const credentials = loaded.firstCredentials ?? [];
    await (await restore()).found({
      origin,
      configs,
      isCommand: false,
      directory,
      directoryId,
      nodeId,
      brokers,
      locations: met,
      clusterId,
      credentials,
      emptyTopics: [],
    });
  };
  return {
    found: origin === '' && ports.cloneOrigin === undefined ? undefined : found,
    restoreLogs: (identity, image) =>
      hasReplicasInBucket(image, nodeId)
        ? restore().then((one) => one.download({ ...identity, directory, image, configs }))
        : undefined,
  };
}
