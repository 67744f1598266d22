/** Steps that the stories about the groups of a mirror share. The mirror is named `old`, and the usual group is `readers`. */
import {
  alterMirror,
  describeMirror,
  type MirroredGroupView,
  type MirrorVerb,
} from '../../../../client/admin/mirrors.ts';
import type { Connection } from '../../../../client/connection.ts';
import { ApiError } from '../../../../client/errors.ts';
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { groupStatus } from '../../../../client/groups/group-control.ts';
import { commitOffsets, committedOffsets } from '../../../../client/groups/group-offsets.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { joinGroupApi, joinGroupRequest } from '../../../../common/protocol/generated/join-group.ts';
import { leaveGroupApi, leaveGroupRequest } from '../../../../common/protocol/generated/leave-group.ts';
import {
  shareGroupHeartbeatApi,
  shareGroupHeartbeatRequest,
} from '../../../../common/protocol/generated/share-group-heartbeat.ts';
import { syncGroupApi, syncGroupRequest } from '../../../../common/protocol/generated/sync-group.ts';
import { mustHold } from '../../../support/violation.ts';
import { assignmentOf } from '../../../support/groups/consumer-protocol.ts';
import { subscription } from '../../../support/groups/group-fixture.ts';
import { readers } from '../../scenario/scenario-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import type { TwoClusters, TwoClustersOptions } from '../two-clusters.ts';
import assert from 'node:assert/strict';

export const held = 'COORDINATOR_LOAD_IN_PROGRESS';

/** Members need no heartbeats during a story. */
const settings = [
  'group.initial.rebalance.delay.ms=0',
  'group.consumer.max.session.timeout.ms=900000',
  'group.consumer.session.timeout.ms=900000',
  'share.coordinator.state.topic.num.partitions=1',
];

export const sides = (brokers: 1 | 3 = 1, more: readonly string[] = []): TwoClustersOptions => ({
  source: { settings },
  target: { brokers, settings: [...settings, ...more] },
});

export const write = (side: MirrorSide, count: number, topic: string = orders): Promise<void> =>
  side.client.produce(
    topic,
    Array.from({ length: count }, () => 'x'),
  );

export function change(
  { target }: TwoClusters,
  action: MirrorVerb,
  topics: readonly string[] = [],
): Promise<unknown> {
  return alterMirror(target.cluster, { name: 'old', action, topics });
}

export const untilPhase = ({ target }: TwoClusters, phase: string, topic: string = orders): Promise<void> =>
  target.eventually(
    `${topic} is ${phase}`,
    () => target.image.topics.visibleByName.get(topic)?.mirror?.phase === phase,
  );

/** Creates topics with 10 records each, and resolves when a mirror has copied them. */
export async function startMirror(
  { source, target }: TwoClusters,
  configs: Readonly<Record<string, string>> = {},
  topics: readonly string[] = [orders],
): Promise<void> {
  for (const topic of topics) {
    await source.create(topic, 1);
    await write(source, 10, topic);
  }
  const all = { 'bootstrap.servers': source.bootstrapServers, 'caudal.promote.quiet.ms': '0', ...configs };
  await alterMirror(target.cluster, { name: 'old', action: 'create', configs: all });
  for (const topic of topics)
    await target.eventually('the records are copied', () => target.leader(topic)?.highWatermark === 10);
}

export async function commit(
  side: MirrorSide,
  offset: number,
  groupId: string = readers,
  topic: string = orders,
): Promise<void> {
  assert.deepEqual(await commitOffsets(side.cluster, groupId, [{ topic, partition: 0, offset }]), []);
}

export async function offsetOf(
  side: MirrorSide,
  groupId: string = readers,
  topic: string = orders,
): Promise<number> {
  return Number(
    (await committedOffsets(side.cluster, groupId)).find((one) => one.topic === topic)?.offset ?? -1,
  );
}

export const untilOffset = (
  side: MirrorSide,
  offset: number,
  groupId: string = readers,
  topic: string = orders,
): Promise<void> =>
  side.eventually(
    `the copied offset is ${offset}`,
    async () => (await offsetOf(side, groupId, topic)) === offset,
  );

/** Fails with `what` as a check, so that a mutation test can expect that message. */
export const expect = (what: string, actual: unknown, expected: unknown): Promise<void> =>
  mustHold(what, () => assert.deepEqual(actual, expected));

export const waitReasonOf = async (side: MirrorSide, groupId: string = readers): Promise<string> =>
  (await groupStatus(side.cluster, groupId))!.waitReason;

export async function untilState(
  { target }: TwoClusters,
  state: string,
  groupId: string = readers,
): Promise<MirroredGroupView> {
  let group: MirroredGroupView | undefined;
  await target.eventually(`the group is reported as ${state}`, async () => {
    group = (await describeMirror(target.cluster, 'old')).groups.find((one) => one.groupId === groupId);
    return group?.state === state;
  });
  return group!;
}

export type MemberKind = 'classic' | 'consumer' | 'pattern' | 'share' | 'connect';

/** A member whose steps the story takes one by one. A classic one must be the only member of its group. */
export class StoryMember {
  readonly #side: MirrorSide;
  readonly #kind: MemberKind;
  readonly #groupId: string;
  readonly #topics: string[];
  #memberId = '';
  #epoch = 0;

  constructor(
    side: MirrorSide,
    kind: MemberKind,
    groupId: string = readers,
    topics: readonly string[] = [orders],
  ) {
    this.#side = side;
    this.#kind = kind;
    this.#groupId = groupId;
    this.#topics = [...topics];
    if (!this.#isClassic) this.#memberId = side.machine(1).ports.random.uuid();
  }

  get #isClassic(): boolean {
    return this.#kind === 'classic' || this.#kind === 'connect';
  }

  /** Tries once at the coordinator, and returns the name of the error code. */
  join(): Promise<string> {
    return this.#send((connection) =>
      this.#isClassic ? this.#joinClassic(connection) : this.#beat(connection, 0),
    );
  }

  untilJoined(timeoutMs?: number): Promise<void> {
    return this.#side.eventually('the member joins', async () => (await this.join()) === 'NONE', timeoutMs);
  }

  /** Sends a heartbeat of the consumer protocol or of a share group, without a subscription. Returns the name of the error code. */
  heartbeat(): Promise<string> {
    const member = { groupId: this.#groupId, memberId: this.#memberId, memberEpoch: this.#epoch };
    return this.#send(async (connection) => {
      const response = await (this.#kind === 'share'
        ? connection.request(shareGroupHeartbeatApi, shareGroupHeartbeatRequest(member))
        : connection.request(consumerGroupHeartbeatApi, consumerGroupHeartbeatRequest(member)));
      if (response.errorCode === errorCode.NONE) this.#epoch = response.memberEpoch;
      return response.errorCode;
    });
  }

  async commit(offset: number): Promise<void> {
    const member = { memberId: this.#memberId, generationIdOrMemberEpoch: this.#epoch };
    const offsets = this.#topics.map((topic) => ({ topic, partition: 0, offset }));
    assert.deepEqual(await commitOffsets(this.#side.cluster, this.#groupId, offsets, member), []);
  }

  async leave(): Promise<void> {
    const request = leaveGroupRequest({ groupId: this.#groupId, memberId: this.#memberId });
    const error = await this.#send(async (connection) =>
      this.#isClassic
        ? (await connection.request(leaveGroupApi, request, { versionMax: 2 })).errorCode
        : this.#beat(connection, -1),
    );
    assert.equal(error, 'NONE');
    if (this.#isClassic) this.#memberId = '';
  }

  #send(ask: (connection: Connection) => Promise<number>): Promise<string> {
    return atCoordinator(this.#side.cluster, this.#groupId, async ({ connection }) => {
      const code = await ask(connection);
      if (code === errorCode.NOT_COORDINATOR || code === errorCode.COORDINATOR_NOT_AVAILABLE)
        throw new ApiError(code, this.#groupId);
      return errorName(code);
    });
  }

  async #joinClassic(connection: Connection): Promise<number> {
    const groupId = this.#groupId;
    const isConnect = this.#kind === 'connect';
    const request = joinGroupRequest({
      groupId,
      memberId: this.#memberId,
      sessionTimeoutMs: 900_000,
      rebalanceTimeoutMs: 1_000,
      protocolType: isConnect ? 'connect' : 'consumer',
      protocols: [{ name: 'range', metadata: isConnect ? new Uint8Array([1]) : subscription(this.#topics) }],
    });
    const {
      errorCode: code,
      memberId,
      generationId,
    } = await connection.request(joinGroupApi, request, { versionMax: 3 });
    if (code !== errorCode.NONE) return code;
    this.#memberId = memberId;
    this.#epoch = generationId;
    const assignment = assignmentOf(Object.fromEntries(this.#topics.map((topic) => [topic, [0]])));
    const sync = syncGroupRequest({
      groupId,
      memberId,
      generationId,
      assignments: [{ memberId, assignment }],
    });
    return (await connection.request(syncGroupApi, sync, { versionMax: 3 })).errorCode;
  }

  async #beat(connection: Connection, memberEpoch: number): Promise<number> {
    const member = { groupId: this.#groupId, memberId: this.#memberId, memberEpoch };
    const topics =
      this.#kind === 'pattern' ? { subscribedTopicRegex: 'ord.*' } : { subscribedTopicNames: this.#topics };
    const response = await (this.#kind === 'share'
      ? connection.request(
          shareGroupHeartbeatApi,
          shareGroupHeartbeatRequest({ ...member, subscribedTopicNames: this.#topics }),
        )
      : connection.request(
          consumerGroupHeartbeatApi,
          consumerGroupHeartbeatRequest({
            ...member,
            ...topics,
            rebalanceTimeoutMs: 1_000,
            topicPartitions: [],
          }),
        ));
    this.#epoch = response.memberEpoch;
    return response.errorCode;
  }
}
