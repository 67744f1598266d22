/**
 * The mirrors for pages that only mention them. Such a page never fails or waits for long because of them: without an answer of the
 * controller, or without the right to ask, it knows no mirror.
 */
import {
  forwardsWrites,
  hasLeftMirror,
  mirrorsIfAny,
  type MirrorView,
} from '../../../client/admin/mirrors.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  isExcludedByList,
  isLocalTopicSetting,
} from '../../../common/protocol/mirror/local-topic-settings.ts';
import type { TopicCopy } from '../../api/mirrors.ts';
import type { Identity } from '../identity/identity.ts';
import { LastAnswer } from '../sampler/last-answer.ts';
import { answeringBrokerOf, type ClusterSnapshot } from '../sampler/snapshot.ts';
import { copyLagOf } from './views.ts';

/** Each refusal is a line in the audit log of the brokers, so an open page must not ask every few seconds. */
const refusalPauseMs = 60_000;

/** The controller may hang, and a broker answers the requests of a connection in order. So requests about mirrors have their own client. */
const createClient = (identity: Identity): Cluster => identity.lastingCluster();

export const mirrorClientOf = (identity: Identity): Cluster => identity.state(createClient);

function createAnswer(identity: Identity): LastAnswer<MirrorView[]> {
  let refusedAtMs = -Infinity;
  return new LastAnswer(async () => {
    if (performance.now() - refusedAtMs < refusalPauseMs) return [];
    return mirrorsIfAny(mirrorClientOf(identity)).catch((error: unknown) => {
      if (error instanceof ApiError && error.code === errorCode.CLUSTER_AUTHORIZATION_FAILED)
        refusedAtMs = performance.now();
      throw error;
    });
  });
}

export async function knownMirrors(
  identity: Identity,
  snapshot: ClusterSnapshot,
): Promise<readonly MirrorView[]> {
  const answering = answeringBrokerOf(snapshot);
  if (answering !== undefined) mirrorClientOf(identity).prefer(answering);
  return (await identity.state(createAnswer).get()) ?? [];
}

export function topicCopyOf(mirrors: readonly MirrorView[], topicName: string): TopicCopy | undefined {
  for (const mirror of mirrors) {
    const topic = mirror.topics.find(({ name }) => name === topicName);
    if (topic === undefined || hasLeftMirror(topic)) continue;
    return {
      name: mirror.name,
      phase: topic.phase,
      forwardsWrites: forwardsWrites(mirror),
      ...copyLagOf(topic),
    };
  }
  return undefined;
}

/** Returns a test for the settings of a topic that only its mirror may change. */
export function copiedSettingsOf(
  mirrors: readonly MirrorView[],
  topic: string,
): (setting: string) => boolean {
  const copy = topicCopyOf(mirrors, topic);
  if (copy === undefined || copy.phase === 'promoting' || copy.phase === 'stopping') return () => false;
  const excluded = mirrors.find(({ name }) => name === copy.name)!.configs['topic.properties.exclude'] ?? '';
  return (setting) => !isLocalTopicSetting(setting) && !isExcludedByList(excluded, setting);
}
