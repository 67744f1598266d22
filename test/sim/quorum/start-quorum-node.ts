/** Starts a node of the metadata quorum on any ports: its log, its requests over Kafka's protocol, and its image. */
import { ChunkPool } from '../../../common/base/chunk.ts';
import { loadConfig } from '../../../broker/config.ts';
import { kRaftVersion } from '../../../broker/core/metadata/features.ts';
import type { Voter, VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { BallotFile } from '../../../broker/host/raft/ballot-file.ts';
import { voterHistoryOf } from '../../../broker/host/raft/control-records.ts';
import { DurableOffset } from '../../../broker/host/metadata-log/durable-offset.ts';
import { QuorumNode } from '../../../broker/host/raft/quorum-node.ts';
import { QuorumPeers } from '../../../broker/host/raft/quorum-peers.ts';
import { RaftLog } from '../../../broker/host/metadata-log/raft-log.ts';
import { readRaftLog } from '../../../broker/host/metadata-log/stored-raft-log.ts';
import { VoterRequests } from '../../../broker/host/raft/voter-requests.ts';
import { VoterUpkeep } from '../../../broker/host/raft/voter-upkeep.ts';
import { Tasks } from '../../../common/flow/tasks.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import { apiVersionsRoute, featuresOf } from '../../../broker/server/api/cluster/api-versions.ts';
import { describeControllersRoute } from '../../../broker/server/api/cluster/describe-cluster.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { quorumRoutes } from '../../../broker/server/cluster/quorum-routes.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
import { voterRoutes } from '../../../broker/server/cluster/voter-routes.ts';
import { CommittedImage } from './committed-image.ts';

export const clusterId = 'the-cluster';

export interface QuorumSettings {
  /** The voters of a cluster whose log has none yet. */
  readonly first: VoterSet;
  /** Addresses of nodes that may know the leader. Default: the first voters. */
  readonly bootstrap?: readonly Endpoint[];
  /** Size of the log that causes a snapshot. */
  readonly snapshotBytes?: number;
  /** The node becomes a voter by itself, and lets others do the same. */
  readonly joins?: boolean;
  /** A follower stands after this time without its leader. A leader waits half as long again for its followers. */
  readonly fetchTimeoutMs?: number;
}

export interface QuorumNodeStart extends QuorumSettings {
  readonly ports: BrokerPorts;
  readonly folder: string;
  readonly self: Voter;
  readonly listen: Endpoint;
  readonly onError: (error: Error) => void;
}

export interface RunningNode {
  readonly node: QuorumNode;
  readonly log: RaftLog;
  readonly metadata: CommittedImage;
  readonly voters: VoterRequests;
  stop(): Promise<void>;
}

/** Rejects with DiskError. */
export async function startQuorumNode(start: QuorumNodeStart): Promise<RunningNode> {
  const { ports, folder, self, listen, onError, first, snapshotBytes = Infinity, joins = false } = start;
  const { disk, crc32c, logger, clock } = ports;
  disk.makeDirectory(folder);
  await disk.syncDirectory(folder.slice(0, folder.lastIndexOf('/')) || '/');
  const tools = { disk, folder, crc32c };
  const stored = readRaftLog(tools, new DurableOffset(disk, folder, crc32c).read());
  const log = await RaftLog.open({ tools, logger, reserveBytes: 0, withoutReserve: true }, stored);
  const voters = voterHistoryOf(stored, first);
  const metadata = new CommittedImage(tools, stored.snapshot, snapshotBytes);
  const peers = new QuorumPeers({
    ports,
    clusterId,
    self,
    bootstrap: start.bootstrap ?? first.voters.flatMap(({ endpoints }) => endpoints),
    voters: () => voters.latest,
    requestTimeoutMs: 2_000,
  });
  const node: QuorumNode = new QuorumNode({
    ports,
    self,
    log,
    ballots: new BallotFile(disk, folder),
    voters,
    peers,
    timeouts: { fetchMs: start.fetchTimeoutMs ?? 2_000, electionMs: 1_000, backoffMaxMs: 1_000 },
    onProgress: () => void metadata.advance(node, log).catch(onError),
    onFatal: onError,
  });
  const tasks = new Tasks(ports, 'node');
  const upkeep = new VoterUpkeep({
    tasks,
    node,
    ports,
    joins,
    isLeaving: () => false,
    votersMax: () => 5,
    locationOf: () => ({ rack: null, machine: null }),
  });
  const requests = new VoterRequests({ node, upkeep, ports, tasks });
  const { config } = loadConfig({ flags: [], environment: {}, file: undefined });
  const routes = [
    ...quorumRoutes({ node, log, clusterId }),
    ...voterRoutes({ node, requests, clock }),
    describeControllersRoute(clusterId, () => ({
      leaderId: node.raft.leaderId ?? -1,
      nodes: node.raft.voters.voters.map(({ id, endpoints }) => ({ id, ...endpoints[0]! })),
    })),
  ];
  const features = featuresOf(
    () => metadata.image,
    () => kRaftVersion,
  );
  const apiVersions = apiVersionsRoute({ routes, features, identity: { clusterId, nodeId: self.id } });
  const endpoint = new KafkaEndpoint({
    ports,
    config: () => config,
    routes: [...routes, apiVersions],
    observer: noObserver,
    pool: new ChunkPool({ chunkBytesMin: 4_096, freeBytesMax: 0 }),
  });
  await endpoint.listen([{ name: 'CONTROLLER', ...listen }]);
  node.start();
  upkeep.start();
  const stop = async (): Promise<void> => {
    tasks.cancel();
    await node.handOver();
    node.stop();
    await endpoint.close();
    await node.idle();
    await log.close();
  };
  return { node, log, metadata, voters: requests, stop };
}
