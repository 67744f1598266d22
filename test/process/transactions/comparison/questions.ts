/** Every transactional request in every version, from the right and from wrong senders, in every situation of a transaction. */
import assert from 'node:assert/strict';
import { addOffsetsToTxnApi } from '../../../../common/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../../../common/protocol/generated/add-partitions-to-txn.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { endTxnApi } from '../../../../common/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../../common/protocol/generated/init-producer-id.ts';
import { joinGroupApi, joinGroupRequest } from '../../../../common/protocol/generated/join-group.ts';
import { produceApi } from '../../../../common/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../../common/protocol/generated/txn-offset-commit.ts';
import { writeTxnMarkersApi } from '../../../../common/protocol/generated/write-txn-markers.ts';
import type { CommittingMember, WireIdentity } from '../../../support/wire/transaction-requests.ts';
import { type ProducerResponse, untilFree } from '../../../support/wire/raw-producer.ts';
import { clients, type Conversation, foreignIds } from './conversation.ts';

export interface Question {
  readonly situation: string;
  readonly request: string;
  readonly sender: string;
  readonly versions: readonly number[];
  ask(talk: Conversation, version: number): Promise<string>;
}

type Step = (talk: Conversation) => Promise<unknown>;

const init: Step = (talk) => talk.init();

const situations: [string, ...Step[]][] = [
  ['unknown id'],
  ['no transaction', init],
  ['partitions added', init, (talk) => talk.add()],
  ['timed out', (talk) => talk.timeOut()],
];
for (const [age, versions] of Object.entries(clients)) {
  const write: Step = (talk) => talk.write(versions);
  const commit: Step = (talk) => talk.end(versions, true);
  situations.push(
    [`${age} client has committed`, init, write, commit],
    [`${age} client has aborted`, init, write, (talk) => talk.end(versions, false)],
    [`${age} client is in its second transaction`, init, write, commit, write],
  );
}

const senders: Readonly<Record<string, (own: WireIdentity) => WireIdentity>> = {
  'own epoch': (own) => own,
  'earlier epoch': (own) => ({ ...own, producerEpoch: own.producerEpoch - 1 }),
  'later epoch': (own) => ({ ...own, producerEpoch: own.producerEpoch + 1 }),
  'other id': (own) => ({ ...own, producerId: own.producerId + foreignIds }),
};

const versionsOf = ({ stableVersion }: { readonly stableVersion: number }, first = 0): number[] =>
  Array.from({ length: stableVersion - first + 1 }, (_, at) => first + at);

const withEpoch = ({ code, producerEpoch }: ProducerResponse): string =>
  code === 'NONE' && producerEpoch >= 0 ? `epoch ${producerEpoch}` : code;

type Send = (talk: Conversation, sender: WireIdentity, version: number) => Promise<string>;

const adding =
  (verifyOnly: boolean): Send =>
  async ({ producer, place }, sender, version) =>
    (await producer.add(sender, { [place.topic]: [0] }, { version, verifyOnly })).join();

const ending =
  (committed: boolean): Send =>
  async ({ producer }, sender, version) =>
    withEpoch(await producer.end(sender, committed, version));

/** Requests with their versions. With `true`, only the producer itself sends it. */
const requests: readonly (readonly [string, readonly number[], Send, true?])[] = [
  [
    'InitProducerId',
    versionsOf(initProducerIdApi),
    async ({ producer }, _, version) => withEpoch(await untilFree(() => producer.init({ version }))),
    true,
  ],
  [
    'InitProducerId to continue',
    versionsOf(initProducerIdApi, 3),
    async ({ producer }, sender, version) =>
      withEpoch(await untilFree(() => producer.init({ ...sender, version }))),
  ],
  ['AddPartitionsToTxn', versionsOf(addPartitionsToTxnApi), adding(false)],
  ['AddPartitionsToTxn to verify', versionsOf(addPartitionsToTxnApi, 4), adding(true)],
  [
    'AddOffsetsToTxn',
    versionsOf(addOffsetsToTxnApi),
    ({ producer, groupId }, sender, version) => producer.addOffsets(sender, groupId, version),
  ],
  [
    'Produce',
    versionsOf(produceApi, 3),
    (talk, sender, version) => talk.produce(sender, sender === talk.identity ? talk.sequence : 0, version),
  ],
  [
    'Produce after a gap',
    versionsOf(produceApi, 11),
    (talk, sender, version) => talk.produce(sender, talk.sequence + 1, version),
    true,
  ],
  [
    'TxnOffsetCommit',
    versionsOf(txnOffsetCommitApi),
    (talk, sender, version) => talk.commitOffset(sender, version),
  ],
  ['EndTxn to commit', versionsOf(endTxnApi), ending(true)],
  ['EndTxn to abort', versionsOf(endTxnApi), ending(false)],
  [
    'WriteTxnMarkers',
    versionsOf(writeTxnMarkersApi, 1),
    ({ producer, place }, sender, version) =>
      producer.writeMarker({ topic: place.topic }, { ...sender, commit: false }, version),
  ],
];

const ofProducers = situations.flatMap(([situation, ...steps]) =>
  requests.flatMap(([request, versions, send, isOwn]) =>
    Object.entries(senders)
      .slice(0, isOwn && 1)
      .map(
        ([sender, identityOf]): Question => ({
          situation,
          request,
          sender,
          versions,
          async ask(talk, version) {
            for (const step of steps) await step(talk);
            return send(talk, identityOf(talk.identity), version);
          },
        }),
      ),
  ),
);

type Member = Required<CommittingMember>;

const groupInstanceId = 'instance';

const groups: Readonly<Record<string, (talk: Conversation) => Promise<Member>>> = {
  'unknown group': async () => ({ memberId: 'member', generationIdOrMemberEpoch: 1, groupInstanceId }),
  async 'classic group'({ place, groupId }) {
    const protocols = [{ name: 'any', metadata: new Uint8Array() }];
    const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
    const request = joinGroupRequest({
      groupId,
      groupInstanceId,
      protocolType: 'any',
      protocols,
      ...timeouts,
    });
    const { errorCode, memberId, generationId } = await place.client.connection.request(
      joinGroupApi,
      9,
      request,
    );
    assert.equal(errorCode, 0);
    return { memberId, generationIdOrMemberEpoch: generationId, groupInstanceId };
  },
  async 'consumer group'({ place, groupId }) {
    const memberId = 'member';
    const request = consumerGroupHeartbeatRequest({
      groupId,
      memberId,
      instanceId: groupInstanceId,
      rebalanceTimeoutMs: 600_000,
      subscribedTopicNames: [place.topic],
      topicPartitions: [],
    });
    const { errorCode, memberEpoch } = await place.client.connection.request(
      consumerGroupHeartbeatApi,
      1,
      request,
    );
    assert.equal(errorCode, 0);
    return { memberId, generationIdOrMemberEpoch: memberEpoch, groupInstanceId };
  },
};

const members: Readonly<Record<string, (own: Member) => CommittingMember>> = {
  'the member': (own) => own,
  'no member': () => ({}),
  'only the instance id': () => ({ groupInstanceId }),
  'no generation': (own) => ({ ...own, generationIdOrMemberEpoch: -1 }),
  'earlier generation': (own) => ({ ...own, generationIdOrMemberEpoch: own.generationIdOrMemberEpoch - 1 }),
  'later generation': (own) => ({ ...own, generationIdOrMemberEpoch: own.generationIdOrMemberEpoch + 1 }),
  'replaced member': (own) => ({ ...own, memberId: 'other' }),
  'unknown member': (own) => ({ ...own, memberId: 'other', groupInstanceId: null }),
};

const ofMembers = Object.entries(groups).flatMap(([situation, join]) =>
  Object.entries(members).map(
    ([sender, memberOf]): Question => ({
      situation,
      request: 'TxnOffsetCommit',
      sender,
      versions: versionsOf(txnOffsetCommitApi, 3),
      async ask(talk, version) {
        await talk.init();
        await talk.add();
        return talk.commitOffset(talk.identity, version, memberOf(await join(talk)));
      },
    }),
  ),
);

export const questions: readonly Question[] = [...ofProducers, ...ofMembers].filter(
  // This sender would begin another transaction, whose timeout races with the answer.
  ({ situation, sender }) => situation !== 'timed out' || sender !== 'later epoch',
);

/** Without the feature `transaction.version`, the coordinator fences in another way when it aborts a transaction. */
export const questionsOfLevel0: readonly Question[] = questions
  .filter(({ situation }) => /^(timed out|old client is)/.test(situation))
  .map((question) => ({ ...question, situation: `level 0, ${question.situation}` }));
