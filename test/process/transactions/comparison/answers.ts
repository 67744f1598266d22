/**
 * Asks a broker all questions. `make golden` runs this file, and stores the answers of Apache Kafka. A line has these columns:
 *
 *   situation | request | sender | versions | response | state at the coordinator (with its topics), in the partition, in the group
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import {
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../../common/protocol/generated/update-features.ts';
import { type Peer, type PeerName, startPeer } from '../../../support/peer.ts';
import { WireClient } from '../../../support/wire/client.ts';
import { Conversation, type Place } from './conversation.ts';
import { type Question, questions, questionsOfLevel0 } from './questions.ts';

export const kafkaAnswersFile: URL = new URL('kafka-answers.txt', import.meta.url);

const settings = {
  'transaction.state.log.num.partitions': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '20',
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
};
/** Apache Kafka verifies concurrent requests together, and may then choose the error of one by the version of another. */
const connections = { kafka: 1, caudal: 32 };

export async function answersOf(name: PeerName): Promise<string[]> {
  const peer = await startPeer({ settings }, name);
  try {
    const lines = await answerAll(peer, questions);
    await disableTransactionVersion(peer);
    return [...lines, ...(await answerAll(peer, questionsOfLevel0))];
  } finally {
    await peer.remove();
  }
}

async function disableTransactionVersion({ bootstrap }: Peer): Promise<void> {
  const client = await WireClient.connect(bootstrap);
  const safeDowngrade = 2;
  const update = updateFeaturesRequestFeatureUpdate({
    feature: 'transaction.version',
    maxVersionLevel: 0,
    upgradeType: safeDowngrade,
  });
  const { errorCode } = await client.connection.request(
    updateFeaturesApi,
    2,
    updateFeaturesRequest({ featureUpdates: [update] }),
  );
  assert.equal(errorCode, 0);
  await client.close();
}

async function answerAll(peer: Peer, asked: readonly Question[]): Promise<string[]> {
  const lines: string[][] = [];
  const open = asked.entries();
  const work = async (): Promise<void> => {
    const client = await WireClient.connect(peer.bootstrap);
    const topic = `topic-${conversations++}`;
    const place = { client, topic, topicId: await client.createTopic(topic) };
    await new Conversation(place, conversations++).findCoordinators();
    for (const [at, question] of open) lines[at] = await answer(question, place);
    await client.close();
  };
  await Promise.all(Array.from({ length: connections[peer.name] }, work));
  return lines.flat();
}

let conversations = 0;

/** Returns one line for all versions with the same answer. */
async function answer(question: Question, place: Place): Promise<string[]> {
  const { situation, request, sender, versions } = question;
  const answers: string[] = [];
  for (const version of versions) {
    const talk = new Conversation(place, conversations++);
    answers.push(`${await question.ask(talk, version)} | ${await talk.effects()}`);
  }
  return Array.from(
    Map.groupBy(versions, (_, at) => answers[at]),
    ([text, same]) => [situation, request, sender, same.join(), text].join(' | '),
  );
}

if (import.meta.main) await writeFile(kafkaAnswersFile, `${(await answersOf('kafka')).join('\n')}\n`);
