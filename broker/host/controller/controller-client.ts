// Sends commands to the active controller on another node, as Kafka's own requests. It handles only the commands that the broker itself
// issues. Requests of administrators are forwarded as they are (server/cluster/forwarding.ts).
//
// All these requests may be repeated: epochs fence AlterPartition, a topic that exists is as good as a new one, and a block of producer ids
// may remain unused. A configuration or feature that is set twice has the same value. A purge removes only a topic that is deleted.

import type { ControllerCommandName, ControllerCommands } from '../../core/controller/controller.ts';
import type { CreateTopicResult, CreateTopicsCommand } from '../../core/controller/topics/topic-creation.ts';
import { PeerError, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { allocateProducerIdsApi } from '../../../common/protocol/generated/allocate-producer-ids.ts';
import { alterPartitionApi } from '../../../common/protocol/generated/alter-partition.ts';
import { assignReplicasToDirsApi } from '../../../common/protocol/generated/assign-replicas-to-dirs.ts';
import {
  brokerHeartbeatApi,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
} from '../../../common/protocol/generated/broker-heartbeat.ts';
import {
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
} from '../../../common/protocol/generated/broker-registration.ts';
import { controllerRegistrationApi } from '../../../common/protocol/generated/controller-registration.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestAssignment,
  createTopicsRequestConfig,
  createTopicsRequestTopic,
  type CreateTopicsRequest,
  type CreateTopicsResponseTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { incrementalAlterConfigsApi } from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import type { ActiveController } from './active-controller.ts';
import type { BrokerRegistry } from './broker-registry.ts';
import type { HeardController } from './broker-sessions.ts';
import { ControllerChannel } from './controller-channel.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';
import type { MetadataArrival } from '../metadata/metadata-arrival.ts';
import { configsRequest, configsResults } from './config-requests.ts';
import { purgeTopicsApi, type PurgeTopicsResponse } from '../../../common/protocol/generated/purge-topics.ts';
import { reserveSchemaIdsApi } from '../../../common/protocol/generated/reserve-schema-ids.ts';
import { takeRestorePointApi } from '../../../common/protocol/generated/take-restore-point.ts';
import { updateFeaturesApi } from '../../../common/protocol/generated/update-features.ts';

export interface ControllerClientOptions {
  readonly ports: PeerPorts & { readonly clock: Clock };
  readonly tasks: Tasks;
  readonly active: ActiveController;
  readonly arrival: MetadataArrival;
  /** The id of this broker. */
  readonly clientId: string;
  /** Time for the response to a heartbeat. Far below the session time, so that a lost one can be repeated. */
  readonly heartbeatTimeoutMs: number;
}

type SentCommands = {
  readonly [Name in ControllerCommandName]?: (
    command: ControllerCommands[Name]['command'],
  ) => Promise<ControllerCommands[Name]['response']>;
};

const timeoutMs = 5_000;
const repeatMs = 10_000;

export class ControllerClient implements ControllerGate, BrokerRegistry {
  readonly #arrival: MetadataArrival;
  readonly #active: ActiveController;
  readonly #clock: Clock;
  #lastHeard: HeardController | undefined;
  /** Registration, heartbeats and AssignReplicasToDirs. */
  readonly #membership: ControllerChannel;
  readonly #partitions: ControllerChannel;
  readonly #others: ControllerChannel;
  readonly #sent: SentCommands = {
    alterPartition: (request) => call(this.#partitions, alterPartitionApi, request),
    assignReplicasToDirs: (request) => call(this.#membership, assignReplicasToDirsApi, request),
    allocateProducerIds: async (request) => {
      const response = await call(this.#others, allocateProducerIdsApi, request);
      return { ...response, errorCode: response.errorCode as ErrorCode, errorMessage: null };
    },
    reserveSchemaIds: (request) => call(this.#others, reserveSchemaIdsApi, request),
    registerController: async (request) => {
      const { errorCode: code, errorMessage } = await call(this.#others, controllerRegistrationApi, request);
      return { errorCode: code as ErrorCode, errorMessage };
    },
    updateFeatures: async (request) => {
      const { errorCode: code, errorMessage } = await call(this.#others, updateFeaturesApi, request);
      return { errorCode: code as ErrorCode, errorMessage };
    },
    takeRestorePoint: (request) => call(this.#others, takeRestorePointApi, request),
    createTopics: (command) => this.#createTopics(command),
    purgeTopics: async (request) => {
      const codeOf = ({ topics }: PurgeTopicsResponse): number => topics[0]?.errorCode ?? errorCode.NONE;
      return (
        await orProposalError(this.#others.call(purgeTopicsApi, { request, codeOf, isRepeatable: true }))
      ).topics;
    },
    alterConfigs: async (command) =>
      configsResults(
        await orProposalError(
          this.#others.call(incrementalAlterConfigsApi, {
            request: configsRequest(command),
            codeOf: ({ responses }) => responses[0]?.errorCode ?? errorCode.NONE,
            isRepeatable: true,
          }),
        ),
      ),
  };

  constructor({ arrival, heartbeatTimeoutMs, ...options }: ControllerClientOptions) {
    this.#arrival = arrival;
    this.#active = options.active;
    this.#clock = options.ports.clock;
    // This channel does not retry: its callers send each request again themselves, with newer content.
    this.#membership = new ControllerChannel({ ...options, timeoutMs: heartbeatTimeoutMs, repeatMs: 0 });
    this.#partitions = new ControllerChannel({ ...options, timeoutMs, repeatMs });
    this.#others = new ControllerChannel({ ...options, timeoutMs, repeatMs });
  }

  async propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Promise<ControllerCommands[Name]['response']> {
    const send = this.#sent[name];
    if (send === undefined) throw new ProposalError('not-controller', `${name} is for the active controller`);
    return send(command);
  }

  register(request: BrokerRegistrationRequest): Promise<BrokerRegistrationResponse> {
    return call(this.#membership, brokerRegistrationApi, request);
  }

  async heartbeat(request: BrokerHeartbeatRequest): Promise<BrokerHeartbeatResponse> {
    const { leaderId } = this.#active;
    const response = await call(this.#membership, brokerHeartbeatApi, request);
    if (leaderId !== undefined) this.#lastHeard = { id: leaderId, at: this.#clock.monotonic() };
    return response;
  }

  /** The controller that last answered a heartbeat. It counts for one election. */
  takeLastHeard(): HeardController | undefined {
    const heard = this.#lastHeard;
    this.#lastHeard = undefined;
    return heard;
  }

  async #createTopics(command: CreateTopicsCommand): Promise<CreateTopicResult[]> {
    const { topics } = await orProposalError(
      this.#others.call(createTopicsApi, {
        request: creationRequest(command),
        codeOf: (response) => response.topics[0]?.errorCode ?? errorCode.NONE,
        isRepeatable: true,
      }),
    );
    const existing = topics.filter(
      ({ errorCode: code }) => code === errorCode.NONE || code === errorCode.TOPIC_ALREADY_EXISTS,
    );
    if (!command.validateOnly)
      await this.#arrival.until((image) =>
        existing.every(({ name }) => image.topics.visibleByName.has(name)),
      );
    return topics.map((topic) => creationResult(topic));
  }

  /** Pending commands reject with ProposalError. */
  close(): void {
    for (const channel of [this.#membership, this.#partitions, this.#others]) channel.close();
  }
}

const call = <Request, Response extends { readonly errorCode: number }>(
  channel: ControllerChannel,
  api: Api<Request, Response>,
  request: Request,
): Promise<Response> =>
  orProposalError(
    channel.call(api, { request, codeOf: (response) => response.errorCode, isRepeatable: true }),
  );

/** A command without a response counts as not executed, since its sender may repeat it. */
async function orProposalError<Response>(response: Promise<Response>): Promise<Response> {
  try {
    return await response;
  } catch (error) {
    if (!(error instanceof PeerError)) throw error;
    throw new ProposalError('not-controller', error.message);
  }
}

const creationRequest = ({ topics, validateOnly }: CreateTopicsCommand): CreateTopicsRequest =>
  createTopicsRequest({
    validateOnly,
    timeoutMs,
    topics: topics.map(({ name, numPartitions, replicationFactor, assignments, configs }) =>
      createTopicsRequestTopic({
        name,
        numPartitions,
        replicationFactor,
        assignments: assignments.map(({ partitionIndex, brokerIds }) =>
          createTopicsRequestAssignment({ partitionIndex, brokerIds: [...brokerIds] }),
        ),
        configs: configs.map((config) => createTopicsRequestConfig(config)),
      }),
    ),
  });

const topicConfigSource = 1;

const creationResult = ({
  configs,
  errorCode: code,
  ...topic
}: CreateTopicsResponseTopic): CreateTopicResult => ({
  name: topic.name,
  topicId: topic.topicId as CreateTopicResult['topicId'],
  errorCode: code as ErrorCode,
  errorMessage: topic.errorMessage,
  numPartitions: topic.numPartitions,
  replicationFactor: topic.replicationFactor,
  configs: new Map(
    (configs ?? [])
      .filter(({ configSource, value }) => configSource === topicConfigSource && value !== null)
      .map(({ name, value }) => [name, value as string]),
  ),
});
