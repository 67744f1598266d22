/** What the error codes of the Kafka protocol mean, for people. This file imports nothing, so that the page can use it. */

const leaderMoves = 'The leader of the partition is changing. Try again.';
const coordinatorMoves = 'The coordinator of the group is not ready. Try again.';
const noTopic = 'This topic or partition does not exist.';
const tooLarge = 'The records are larger than the topic allows.';
const fenced = 'A newer producer with the same id has replaced this one.';

const meanings: ReadonlyMap<string, string> = new Map(
  Object.entries({
    UNKNOWN_SERVER_ERROR: 'The broker has failed. Its log has the reason.',
    OFFSET_OUT_OF_RANGE: 'The partition does not have this offset.',
    CORRUPT_MESSAGE: 'The records are damaged.',
    UNKNOWN_TOPIC_OR_PARTITION: noTopic,
    UNKNOWN_TOPIC_ID: noTopic,
    INCONSISTENT_TOPIC_ID: 'The topic was deleted and created again.',
    LEADER_NOT_AVAILABLE: 'The partition has no leader.',
    NOT_LEADER_OR_FOLLOWER: leaderMoves,
    FENCED_LEADER_EPOCH: leaderMoves,
    UNKNOWN_LEADER_EPOCH: leaderMoves,
    OFFSET_NOT_AVAILABLE: leaderMoves,
    REQUEST_TIMED_OUT: 'The brokers did not finish in time.',
    MESSAGE_TOO_LARGE: tooLarge,
    RECORD_LIST_TOO_LARGE: tooLarge,
    COORDINATOR_LOAD_IN_PROGRESS: coordinatorMoves,
    COORDINATOR_NOT_AVAILABLE: coordinatorMoves,
    NOT_COORDINATOR: coordinatorMoves,
    NOT_CONTROLLER: 'The controller is changing. Try again.',
    INVALID_TOPIC_EXCEPTION: 'The name is not valid, or the topic does not allow this.',
    NOT_ENOUGH_REPLICAS: 'Too few replicas are in sync to take a write.',
    NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'Too few replicas have confirmed the write.',
    UNKNOWN_MEMBER_ID: 'The members of the group have changed.',
    REBALANCE_IN_PROGRESS: 'The group is in a rebalance.',
    TOPIC_AUTHORIZATION_FAILED: 'A right on the topic is missing.',
    GROUP_AUTHORIZATION_FAILED: 'A right on the group is missing.',
    CLUSTER_AUTHORIZATION_FAILED: 'A right on the cluster is missing.',
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'A right on the transactional id is missing.',
    INVALID_TIMESTAMP: 'The topic does not accept this timestamp.',
    INVALID_RECORD: 'The topic does not accept this record.',
    UNSUPPORTED_VERSION: 'The brokers do not support this version of the request.',
    TOPIC_ALREADY_EXISTS: 'A topic with this name exists already.',
    POLICY_VIOLATION: 'A rule of the cluster forbids this.',
    OUT_OF_ORDER_SEQUENCE_NUMBER: 'The broker lacks an earlier batch of this producer.',
    INVALID_PRODUCER_EPOCH: fenced,
    PRODUCER_FENCED: fenced,
    SECURITY_DISABLED: 'The brokers have no access rules.',
    KAFKA_STORAGE_ERROR: 'The disk of the broker is full or has failed, or stored records are damaged.',
    SASL_AUTHENTICATION_FAILED: 'The brokers have refused the login.',
    REASSIGNMENT_IN_PROGRESS: 'Replicas of the topic are being moved.',
    NON_EMPTY_GROUP: 'The group has members. Stop them first.',
    GROUP_ID_NOT_FOUND: 'This group does not exist.',
    GROUP_SUBSCRIBED_TO_TOPIC: 'The members of the group still read this topic.',
    TOPIC_DELETION_DISABLED: 'The brokers do not allow deletions of topics (delete.topic.enable).',
    THROTTLING_QUOTA_EXCEEDED: 'A quota is used up. Try again later.',
  }),
);

/** Returns a sentence for the name of an error code. The name of a rare code becomes its words. */
export const meaningOf = (errorName: string): string =>
  meanings.get(errorName) ?? `The brokers answer: ${errorName.toLowerCase().replaceAll('_', ' ')}.`;
