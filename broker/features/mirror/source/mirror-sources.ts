// Opens connections to the source clusters of mirrors, with the TLS and the login of each mirror.
//
// Invariants:
// - A connection is handed out only after its broker has named the pinned cluster id. An address can come to mean another cluster, for
//   example when DNS is switched to this one.
// - Each request is in the allow list of `source-requests.ts`.

import { Cluster } from '../../../../client/cluster.ts';
import type { Connection } from '../../../../client/connection.ts';
import { SettingsError } from '../../../../client/errors.ts';
import type { ChunkPool } from '../../../../common/base/chunk.ts';
import { usesIam } from '../../../../common/peer/sasl/msk-iam.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../../common/protocol/generated/metadata.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import {
  type MirrorImage,
  mirrorNamed,
  sourceClusterIdNote,
} from '../../../core/metadata/feature-records/mirrors.ts';
import { mirrorSettingsOf, sourceEndpoint } from '../rules/mirror-settings.ts';
import { type ConnectingNode, connectionSettings, sourceNetwork } from './source-network.ts';
import { sourceProblem, SourceRefusal } from './source-problem.ts';
import { assertAllowedRequest, type SourcePurpose } from './source-requests.ts';

export interface MirrorSourcesOptions extends ConnectingNode {
  /** The id of this cluster. */
  readonly clusterId: string;
  readonly image: () => MetadataImage;
}

const unlistedCodes: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.TOPIC_AUTHORIZATION_FAILED,
]);

export class MirrorSources {
  readonly #options: MirrorSourcesOptions;

  constructor(options: MirrorSourcesOptions) {
    this.#options = options;
  }

  /**
   * The caller closes the result, and opens another one when `mirror.settings` has changed. With `pool`, responses use its memory (see
   * `RequestOptions.onRead`). Rejects with SettingsError and SourceRefusal.
   */
  async open(mirror: MirrorImage, purpose: SourcePurpose, pool?: ChunkPool): Promise<Cluster> {
    const { ports } = this.#options;
    const { settings } = mirror;
    const network = await sourceNetwork(this.#options, settings);
    const bootstrap = mirrorSettingsOf(settings).bootstrapServers.flatMap(
      (address) => sourceEndpoint(address) ?? [],
    );
    if (bootstrap.length === 0) throw new SettingsError('bootstrap.servers has no valid address');
    return new Cluster(
      { ...ports, ...(pool && { pool }), network },
      {
        bootstrap,
        clientId: `caudal-mirror-${purpose}`,
        connectTimeoutMs: 5_000,
        requestTimeoutMs: 15_000,
        retryTimeoutMs: 0,
        beforeRequest: (api, request) => assertAllowedRequest(purpose, api, request),
        verify: (connection) => this.#verify(mirror, connection),
      },
    );
  }

  /** Returns the reason why this broker cannot use the settings or their file. It does not connect. */
  settingsProblem(settings: ConfigValues): MirrorProblem | undefined {
    try {
      connectionSettings(this.#options, settings);
      return undefined;
    } catch (error) {
      return sourceProblem(error);
    }
  }

  /** Throws SettingsError and SourceRefusal. */
  usesIam({ settings }: MirrorImage): boolean {
    return usesIam(connectionSettings(this.#options, settings));
  }

  /** Connects once with settings that need not be stored yet. Returns the topics of `topics.include` that the source cluster does not list. */
  async probe(mirror: MirrorImage): Promise<{ readonly unlistedTopics: readonly string[] } | MirrorProblem> {
    let cluster: Cluster | undefined;
    try {
      cluster = await this.open(mirror, 'sync');
      const { topics } = await cluster.metadata(mirrorSettingsOf(mirror.settings).namedTopics);
      const unlisted = topics.filter((topic) => unlistedCodes.has(topic.errorCode));
      return { unlistedTopics: unlisted.flatMap(({ name }) => name ?? []) };
    } catch (error) {
      return sourceProblem(error);
    } finally {
      cluster?.close();
    }
  }

  async #verify(mirror: MirrorImage, connection: Connection): Promise<void> {
    const { address } = connection;
    const request = metadataRequest({ topics: [], allowAutoTopicCreation: false });
    const { clusterId } = await connection.request(metadataApi, request);
    if (clusterId === this.#options.clusterId)
      throw new SourceRefusal(
        'other-cluster',
        `${address} belongs to this cluster, which cannot be its own source.`,
      );
    // The id may have been pinned since the caller has read the mirror.
    const { notes } = mirrorNamed(this.#options.image(), mirror.name) ?? mirror;
    checkSameCluster(notes.get(sourceClusterIdNote), clusterId, address);
  }
}

/** Throws SourceRefusal. */
function checkSameCluster(pinned: string | undefined, found: string | null, address: string): void {
  if (pinned === undefined || pinned === (found ?? '')) return;
  throw new SourceRefusal(
    'other-cluster',
    `${address} belongs to the cluster ${found ?? 'without an id'}, but the source of this mirror is ${pinned}. Correct bootstrap.servers, or create another mirror.`,
  );
}
