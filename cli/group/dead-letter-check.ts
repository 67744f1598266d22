/**
 * Tells why a topic would take no dead letters, by the rules of broker/features/share-groups/leader/dead-letter-topic.ts. It is only a reason for a
 * warning: the topic may be created or changed later.
 */
import { type ConfigEntry, describeConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, KafkaClientError } from '../../client/errors.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';

const prefixKey = 'errors.deadletterqueue.topic.name.prefix';
const createsKey = 'errors.deadletterqueue.auto.create.topics.enable';
const enableKey = 'errors.deadletterqueue.group.enable';

const valueOf = (entries: readonly ConfigEntry[] | undefined, key: string): string | undefined =>
  entries?.find(({ name }) => name === key)?.value ?? undefined;

/** Without the right to read the settings of brokers, it checks only the topic. */
async function problemOf(cluster: Cluster, topic: string): Promise<string | undefined> {
  const brokerIds = (await cluster.metadata([])).brokers.slice(0, 1).map(({ nodeId }) => String(nodeId));
  const keys = [prefixKey, createsKey];
  const [ofBroker] = (await describeConfigs(cluster, 'broker', brokerIds, { keys })).values();
  const prefix = valueOf(ofBroker, prefixKey) ?? '';
  if (!topic.startsWith(prefix)) return `does not begin with "${prefix}"`;
  try {
    const [ofTopic] = (await describeConfigs(cluster, 'topic', [topic], { rejectsErrors: true })).values();
    if (valueOf(ofTopic, enableKey) !== 'true') return `does not have ${enableKey}=true`;
    const isCompacted = valueOf(ofTopic, 'cleanup.policy')?.includes('compact') === true;
    return isCompacted ? 'is compacted, so it refuses dead letters without a key' : undefined;
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
    return valueOf(ofBroker, createsKey) === 'true' ? undefined : 'does not exist';
  }
}

/** Returns undefined if nothing is wrong. */
export async function deadLetterWarning(cluster: Cluster, topic: string): Promise<string | undefined> {
  try {
    const problem = await problemOf(cluster, topic);
    return (
      problem && `the dead-letter topic ${topic} ${problem}; rejected records wait until that is corrected`
    );
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return `cannot check the dead-letter topic: ${error.message}`;
  }
}
