/**
 * Makes a broker serve a partition directory that Apache Kafka wrote. The topic is created on the broker, then the broker is
 * stopped. The files of the partition are replaced by Kafka's, except for the file with the topic id. Files about the old log
 * content are removed: the clean shutdown marker, checkpoints and the write-ahead log.
 */
import { copyFile, cp, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Peer, partitionFolders, startPeer } from '../../support/peer.ts';
import { temporaryFolder } from '../../support/process.ts';
import { java } from './clients.ts';
import type { RecordToWrite } from './commands.ts';
import { logContentConfigs, writeLogContent } from './log-content.ts';

/** Files next to the partition directories that describe the old log content. */
const outdatedFiles = /^(\.kafka_cleanshutdown|.*checkpoint|wal)$/;
const identityFile = 'partition.metadata';

export interface KafkaFolder {
  /** A copy of the partition directory, after Kafka was stopped. */
  readonly folder: string;
  readonly written: readonly RecordToWrite[];
  readonly writtenAfterMs: number;
}

/** Lets Apache Kafka write a partition with several segments and all codecs, by idempotent producers. */
export async function writeKafkaFolder(topic: string): Promise<KafkaFolder> {
  const writtenAfterMs = Date.now() - 1;
  const peer = await startPeer({}, 'kafka');
  try {
    const client = await java.start(peer.bootstrap);
    await client.createTopic({ topic, configs: logContentConfigs });
    const written = await writeLogContent(client, topic);
    await client.close();
    await peer.stop();
    const folder = join(await temporaryFolder('kafka-log'), `${topic}-0`);
    await cp(await partitionFolder(peer, topic), folder, { recursive: true });
    return { folder, written, writtenAfterMs };
  } finally {
    await peer.remove();
  }
}

/** Replaces the files of partition 0 of an existing topic by Kafka's files, and restarts the broker. */
export async function handOver(peer: Peer, topic: string, source: string): Promise<void> {
  await peer.stop();
  const target = await partitionFolder(peer, topic);
  for (const file of await readdir(target)) {
    if (file !== identityFile) {
      await rm(join(target, file), { recursive: true });
    }
  }
  for (const file of await readdir(source)) {
    if (file !== identityFile) {
      await copyFile(join(source, file), join(target, file));
    }
  }
  const parent = dirname(target);
  for (const file of await readdir(parent)) {
    if (outdatedFiles.test(file)) {
      await rm(join(parent, file), { recursive: true });
    }
  }
  await peer.start();
}

/** Returns the directory of partition 0. */
export async function partitionFolder(peer: Peer, topic: string): Promise<string> {
  const folder = (await partitionFolders(peer.dataFolder)).get(`${topic}-0`);
  if (folder === undefined) {
    throw new Error(`no folder of ${topic}-0 under ${peer.dataFolder}`);
  }
  return folder;
}
