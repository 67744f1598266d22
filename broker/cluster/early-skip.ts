// A node can be the active controller while its own broker still recovers its logs. The other brokers would then serve before that broker
// finds that its folder may be a copy. So the skip of `broker/features/bucket/owner/copy-skip.ts` is the first command of a new controller.
// Without a bucket, or before its first term, that command skips only producer ids.

import type { FolderPlace } from '../../common/port/disk.ts';
import type { LoadedConfig } from '../config.ts';
import type { ConfigCache } from '../core/config/config-cache.ts';
import { ProposalError } from '../host/controller/controller-gate.ts';
import { ProducerIdSkip } from '../host/controller/producer-id-skip.ts';
import type { QuorumMetadata } from '../host/quorum/quorum-metadata.ts';
import { copySkipOf } from '../features/bucket/owner/copy-skip.ts';
import { FolderProof } from '../features/bucket/owner/folder-proof.ts';
import type { BrokerPorts } from '../ports.ts';

export interface EarlySkipOptions {
  readonly ports: Pick<BrokerPorts, 'disk'>;
  readonly loaded: LoadedConfig;
  readonly place: FolderPlace;
  readonly configs: ConfigCache;
  readonly quorum: QuorumMetadata;
}

/** Returns the function that each election of this node must call. */
export function earlySkip(options: EarlySkipOptions): () => void {
  const { ports, loaded, place, quorum } = options;
  const hasBucket = loaded.config.caudalRemoteUrl !== '';
  const skip = new ProducerIdSkip(ports.disk, loaded.dataDirectories[0]!, place, hasBucket);
  return () => {
    void skip.run(quorum, quorum.publisher.image());
    if (hasBucket) skipForBucket(options);
  };
}

function skipForBucket({ ports, loaded, place, configs, quorum }: EarlySkipOptions): void {
  const ownerName = loaded.config.caudalRemoteOwnerName;
  const directory = loaded.dataDirectories[0]!;
  const proof = new FolderProof({ disk: ports.disk, directory, place, ownerName, incarnationId: undefined });
  const skip = copySkipOf(quorum.publisher.image(), configs, proof);
  if (skip === undefined) return;
  // The keeper of the terms repeats a skip that has failed.
  quorum.propose('noteRestorePoint', skip).catch((error: unknown) => {
    if (!(error instanceof ProposalError)) throw error;
  });
}
