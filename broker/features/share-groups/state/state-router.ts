// Routes each operation on share state to its share coordinator, on this broker or another one, and retries it after retriable
// errors. When the coordinator changes, a pending operation goes to the new one at once, because the old one may never respond.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { backoffMs } from '../../../../common/base/backoff.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import { hasShareGroups } from '../../../core/metadata/features.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import {
  coordinatorKeyOf,
  type SharePartitionKey,
  type StateCommand,
  stateFailure,
  type StateOperation,
  type StateResponse,
  type StateResult,
} from '../rules/state/share-state.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import { coordinatorPartition } from '../../../host/coordinator/coordinator-partition.ts';
import { type InternalTopics, shareStateTopic } from '../../../host/coordinator/internal-topics.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { IsWanted } from '../share-states.ts';
import { ShareStateClient, type StateAttempt } from './state-client.ts';
import type { ShareCoordinator } from './share-coordinator.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';

export interface StateRouterOptions {
  readonly brokerId: BrokerId;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly topics: Pick<InternalTopics, 'ensure'>;
  /** Undefined on the only broker of a cluster. */
  readonly peers: Pick<BrokerPeers, 'call' | 'close'> | undefined;
  readonly config: () => BrokerConfig;
  readonly tasks: Tasks;
}

const backoffMsMin = 10;
const backoffMsMax = 1_000;
/** Added to the coordinator's own timeout, so that its error arrives first. */
const responseMs = 2_000;

const retriable: ReadonlySet<number> = new Set([
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.NOT_COORDINATOR,
  errorCode.REQUEST_TIMED_OUT,
]);

export class StateRouter {
  readonly #options: StateRouterOptions;
  readonly #local: Pick<ShareCoordinator, 'ask'>;
  readonly #client: ShareStateClient | undefined;
  /** Attempts that wait for another broker. */
  readonly #sent = new Set<StateAttempt>();
  readonly #tasks: Tasks;
  /** Owns the back-offs of the calls. A change of the coordinators ends them early, and replaces it. */
  #pauses: Tasks;

  constructor(options: StateRouterOptions, local: Pick<ShareCoordinator, 'ask'>) {
    const { peers, config } = options;
    this.#options = options;
    this.#local = local;
    this.#tasks = options.tasks.child('router');
    this.#pauses = this.#tasks.child('back-off');
    this.#client = peers && new ShareStateClient(peers, config().shareCoordinatorWriteTimeoutMs + responseMs);
  }

  /** Resolves with the last result. `isWanted` is asked before each retry, and ends the retries by returning false. */
  async call<Name extends StateOperation>(
    name: Name,
    command: StateCommand<Name>,
    isWanted: IsWanted = () => true,
  ): Promise<StateResponse<Name>> {
    for (let failures = 0; ; failures++) {
      const result = await this.#attempt(name, command);
      if (this.#tasks.isStopped || !this.#isRetriable(result, command)) return result;
      await this.#pauses.sleep(backoffMs(failures, backoffMsMin, backoffMsMax));
      if (this.#tasks.isStopped || !isWanted()) return result;
    }
  }

  #isRetriable({ errorCode: code }: StateResult, { topicId, partition }: SharePartitionKey): boolean {
    if (code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) return retriable.has(code);
    // If this broker knows the partition, one of the two brokers has outdated metadata. The retries end when it has caught up.
    // `storedTopic` also finds a deleted topic that can still be undeleted.
    return storedTopic(this.#options.metadata.image().topics, topicId)?.partitions[partition] !== undefined;
  }

  async #attempt(
    name: StateOperation,
    command: StateCommand<StateOperation>,
  ): Promise<StateResponse<StateOperation>> {
    const { metadata, topics, brokerId } = this.#options;
    if (!this.#tasks.isStopped && !metadata.image().topics.visibleByName.has(shareStateTopic.name)) {
      if (!hasShareGroups(metadata.image().features))
        return stateFailure(errorCode.UNSUPPORTED_VERSION, 'The level of share.version is 0.');
      await topics.ensure(shareStateTopic);
    }
    const to = this.#coordinatorOf(command);
    if (this.#tasks.isStopped || to === undefined) return stateFailure(errorCode.COORDINATOR_NOT_AVAILABLE);
    const client = this.#client;
    if (to === brokerId || client === undefined) return this.#local.ask(name, command);
    return new Promise((resolve) => {
      const attempt: StateAttempt = {
        to,
        name,
        command,
        isSettled: false,
        settle: (response) => {
          attempt.isSettled = true;
          this.#sent.delete(attempt);
          resolve(response);
        },
      };
      this.#sent.add(attempt);
      client.send(attempt);
    });
  }

  #coordinatorOf(key: SharePartitionKey): BrokerId | undefined {
    const partitions =
      this.#options.metadata.image().topics.visibleByName.get(shareStateTopic.name)?.partitions ?? [];
    const leader = partitions[coordinatorPartition(coordinatorKeyOf(key), partitions.length)]?.leader;
    return leader === noLeader ? undefined : leader;
  }

  onMetadata({ topics }: MetadataDelta): void {
    if (!topics.changed.values().some(({ after }) => after.name === shareStateTopic.name)) return;
    for (const { to, command, settle } of this.#sent)
      if (this.#coordinatorOf(command) !== to) settle(stateFailure(errorCode.NOT_COORDINATOR));
    this.#pauses.cancel();
    this.#pauses = this.#tasks.child('back-off');
  }

  stop(): void {
    this.#tasks.cancel();
    for (const { settle } of this.#sent) settle(stateFailure(errorCode.COORDINATOR_NOT_AVAILABLE));
    this.#options.peers?.close();
  }
}
