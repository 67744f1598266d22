// A node can be the active controller while its own broker still recovers its logs. The other brokers would then serve before that broker
// finds that its folder may be a copy. So the first command of a new controller skips the numbers that the original
// may have used. This file skips producer ids, and `onElected` may skip more.

import type { FolderPlace } from '../../common/port/disk.ts';
import type { LoadedConfig } from '../config.ts';
import type { ConfigCache } from '../core/config/config-cache.ts';
import { ProducerIdSkip } from '../host/controller/producer-id-skip.ts';
import type { QuorumMetadata } from '../host/quorum/quorum-metadata.ts';
import type { BrokerPorts } from '../ports.ts';

export interface EarlySkipOptions {
  readonly ports: Pick<BrokerPorts, 'disk'>;
  readonly loaded: LoadedConfig;
  readonly place: FolderPlace;
  readonly configs: ConfigCache;
  readonly quorum: QuorumMetadata;
}

/** Returns the function that each election of this node must call. */
export function earlySkip(
  options: EarlySkipOptions,
  onElected?: (node: EarlySkipOptions) => void,
): () => void {
  const { ports, loaded, place, quorum } = options;
  const hasBucket = loaded.config.caudalRemoteUrl !== '';
  const skip = new ProducerIdSkip(ports.disk, loaded.dataDirectories[0]!, place, hasBucket);
  return () => {
    void skip.run(quorum, quorum.publisher.image());
    onElected?.(options);
  };
}
