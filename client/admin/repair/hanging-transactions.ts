/**
 * Finds and aborts hanging transactions (KIP-664). A transaction hangs if it is open in a partition, and no coordinator will end it there.
 *
 * Invariant: a transaction counts as hanging only if all coordinators have answered, and it was open before and after their answers.
 * Otherwise, an abort could hide the records of a transaction that is committed.
 */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { laneSize } from '../../../common/protocol/fold.ts';
import { describeProducersApi } from '../../../common/protocol/generated/describe-producers.ts';
import { describeTransactionsApi } from '../../../common/protocol/generated/describe-transactions.ts';
import {
  writeTxnMarkersApi,
  writeTxnMarkersRequestMarker,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import type { Cluster } from '../../cluster.ts';
import { ApiError, PartitionError } from '../../errors.ts';
import { byLeader, routeOf } from '../../route.ts';
import { describeAcls } from '../acls.ts';
import { describeTransaction, listTransactions, type TransactionDescription } from '../transactions.ts';

const stateTopic = '__transaction_state';

/** An open transaction, as one partition knows it. */
export interface OpenTransaction {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  /** The timestamp that the producer gave to its last record. */
  readonly lastTimestampMs: number;
}

export interface TransactionSurvey {
  readonly hanging: readonly OpenTransaction[];
  /** Open transactions that their coordinator will end. */
  readonly coordinated: readonly (OpenTransaction & { readonly transactionalId: string })[];
  /** Partitions that have no leader or are damaged, as TOPIC-PARTITION. */
  readonly unchecked: readonly string[];
}

/** Damaged partitions are added to `unchecked`. Without that list, they are an error. */
async function openAt(
  cluster: Cluster,
  leaderId: number,
  topics: { name: string; partitionIndexes: number[] }[],
  unchecked?: string[],
): Promise<OpenTransaction[]> {
  const connection = await cluster.node(leaderId);
  const response = await connection.request(describeProducersApi, { topics });
  return response.topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, errorCode: code, errorMessage, activeProducers }) => {
      if (code === errorCode.KAFKA_STORAGE_ERROR && unchecked !== undefined)
        unchecked.push(`${topic}-${partition}`);
      else if (code !== errorCode.NONE) throw new PartitionError(code, topic, partition, errorMessage);
      return activeProducers
        .filter((producer) => producer.currentTxnStartOffset >= 0)
        .map((producer) => ({
          topic,
          partition,
          startOffset: Number(producer.currentTxnStartOffset),
          producerId: Number(producer.producerId),
          producerEpoch: producer.producerEpoch,
          coordinatorEpoch: producer.coordinatorEpoch,
          lastTimestampMs: Number(producer.lastTimestamp),
        }));
    }),
  );
}

async function openTransactions(
  cluster: Cluster,
  topic: string | undefined,
): Promise<{ readonly open: OpenTransaction[]; readonly unchecked: string[] }> {
  const metadata = await cluster.metadata(topic === undefined ? null : [topic]);
  const places = metadata.topics.flatMap(({ name }) => {
    const route = routeOf(name ?? '', metadata);
    const leaders = byLeader(
      route,
      route.partitions.map(({ partition }) => partition),
    );
    return Array.from(leaders, ([leaderId, partitionIndexes]) => ({
      leaderId,
      name: route.topic,
      partitionIndexes,
    }));
  });
  const open: OpenTransaction[] = [];
  const unchecked: string[] = [];
  for (const [leaderId, topics] of Map.groupBy(places, (place) => place.leaderId)) {
    if (leaderId >= 0) open.push(...(await openAt(cluster, leaderId, topics, unchecked)));
    else unchecked.push(...topics.flatMap((one) => one.partitionIndexes.map((at) => `${one.name}-${at}`)));
  }
  return { open, unchecked };
}

/** Returns a text that changes when a coordinator moves. Rejects if one is away, because nobody lists its transactions then. */
async function coordinatorEpochs(cluster: Cluster): Promise<string> {
  const metadata = await cluster.metadata([stateTopic]);
  if (metadata.topics[0]?.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION) return '';
  const { partitions } = routeOf(stateTopic, metadata);
  const away = partitions.find(({ leaderId }) => leaderId < 0);
  if (away !== undefined)
    throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, stateTopic, away.partition);
  return partitions.map(({ leaderEpoch }) => leaderEpoch).join();
}

/** Returns one transactional id for each pattern of the access rules. */
async function idsOfRules(cluster: Cluster): Promise<string[]> {
  try {
    const rules = await describeAcls(cluster, { resourceType: 'TransactionalId' });
    // A literal rule may allow the prefix itself, so the id for a prefix is longer.
    return rules.map(({ resourceName, patternType }) =>
      patternType === 'prefixed' ? `${resourceName}*` : resourceName,
    );
  } catch (error) {
    if (error instanceof ApiError && error.code === errorCode.SECURITY_DISABLED) return [];
    throw error;
  }
}

/**
 * ListTransactions silently leaves out the ids that the user may not describe. Their transactions would seem to hang. The right to `*` is
 * not enough: a rule can deny one id, or end `allow.everyone.if.no.acl.found` for it.
 */
async function requireRightToAllIds(cluster: Cluster): Promise<void> {
  const transactionalIds = [...new Set(['*', ...(await idsOfRules(cluster))])];
  const connection = await cluster.any();
  const { transactionStates } = await connection.request(describeTransactionsApi, { transactionalIds });
  const denied = errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  if (transactionStates.some((one) => one.errorCode === denied))
    throw new ApiError(denied, 'all transactional ids');
}

/** Returns the transactions that the coordinators have for these producers. */
async function coordinatorViews(
  cluster: Cluster,
  producerIds: ReadonlySet<number>,
): Promise<Map<number, TransactionDescription>> {
  const epochs = await coordinatorEpochs(cluster);
  const views = new Map<number, TransactionDescription>();
  for (const { producerId, transactionalId } of await listTransactions(cluster, {
    states: [],
    durationMs: -1,
  }))
    if (producerIds.has(producerId))
      views.set(producerId, await describeTransaction(cluster, transactionalId));
  if ((await coordinatorEpochs(cluster)) !== epochs)
    throw new ApiError(errorCode.NOT_COORDINATOR, stateTopic, 'a coordinator has moved');
  return views;
}

/** After a fold, a partition has batches under the ids of lanes. The coordinator knows only the real id. */
const realProducerId = ({ producerId }: OpenTransaction): number => producerId % laneSize;

/** True if the coordinator will send a marker to the partition of `open`. `all` has the open transactions of all partitions. */
export function willEnd(
  view: Pick<TransactionDescription, 'state' | 'topics'>,
  open: OpenTransaction,
  all: readonly OpenTransaction[],
): boolean {
  if (view.state.startsWith('Prepare')) return true;
  const partitions = view.topics.find(({ topic }) => topic === open.topic)?.partitions ?? [];
  // A marker for the real id also ends its lanes. So the real id does not hang beside a lane that is in use.
  const hasLane = all.some(
    (one) =>
      one.producerId >= laneSize &&
      realProducerId(one) === realProducerId(open) &&
      one.topic === open.topic &&
      one.partition === open.partition,
  );
  return view.state === 'Ongoing' && (hasLane ? partitions.length > 0 : partitions.includes(open.partition));
}

const keyOf = ({ topic, partition, producerId, startOffset }: OpenTransaction): string =>
  `${topic} ${partition} ${producerId} ${startOffset}`;

/** Looks at one topic, or at all. Rejects with ApiError. */
export async function surveyTransactions(cluster: Cluster, topic?: string): Promise<TransactionSurvey> {
  // A misspelled name must fail at once, not after the retries.
  if (topic !== undefined) await cluster.route(topic);
  return cluster.retry(async () => {
    const before = await openTransactions(cluster, topic);
    if (before.open.length === 0) return { hanging: [], coordinated: [], unchecked: before.unchecked };
    await requireRightToAllIds(cluster);
    const views = await coordinatorViews(cluster, new Set(before.open.map(realProducerId)));
    const { open, unchecked } = await openTransactions(cluster, topic);
    const openBefore = new Set(before.open.map(keyOf));
    const hanging: OpenTransaction[] = [];
    const coordinated: TransactionSurvey['coordinated'][number][] = [];
    for (const one of open.filter((candidate) => openBefore.has(keyOf(candidate)))) {
      const view = views.get(realProducerId(one));
      if (view !== undefined && willEnd(view, one, open))
        coordinated.push({ ...one, transactionalId: view.transactionalId });
      else hanging.push(one);
    }
    return { hanging, coordinated, unchecked };
  });
}

/** Writes an abort marker into the partition. Does nothing if the transaction has ended. Rejects with ApiError, also if it no longer hangs. */
export function abortHangingTransaction(cluster: Cluster, hanging: OpenTransaction): Promise<void> {
  const { topic, partition, producerId, producerEpoch } = hanging;
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const marker = writeTxnMarkersRequestMarker({
    producerId,
    producerEpoch,
    transactionResult: false,
    coordinatorEpoch: Math.max(0, hanging.coordinatorEpoch),
    topics,
  });
  return cluster.retry(async () => {
    // Since the survey of the caller, the producer may have added the partition to a new transaction. That one continues the hanging one.
    const { coordinated } = await surveyTransactions(cluster, topic);
    if (coordinated.some((one) => keyOf(one) === keyOf(hanging)))
      throw new PartitionError(
        errorCode.INVALID_TXN_STATE,
        topic,
        partition,
        'the transaction does not hang, because its coordinator knows it',
      );
    const route = await cluster.route(topic);
    const leaderId = route.partitions.find((one) => one.partition === partition)?.leaderId ?? -1;
    if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition);
    // A marker names no offset, so it would also end a later transaction of this producer.
    if (!(await openAt(cluster, leaderId, topics)).some((one) => keyOf(one) === keyOf(hanging))) return;
    const connection = await cluster.node(leaderId);
    const { markers } = await connection.request(writeTxnMarkersApi, { markers: [marker] });
    const code = markers[0]?.topics[0]?.partitions[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) throw new PartitionError(code, topic, partition);
  });
}
