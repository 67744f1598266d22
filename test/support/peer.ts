/**
 * The broker that tests talk to: Caudal, or Apache Kafka if `CAUDAL_PEER=kafka` is set. A suite that passes on Apache Kafka
 * describes Kafka correctly, so it can then check Caudal.
 */
import { readdir } from 'node:fs/promises';
import { type CaudalOptions, startCaudal } from './caudal.ts';
import { type KafkaOptions, startKafka } from './programs/kafka-peer.ts';

export type PeerName = 'caudal' | 'kafka';

/** Each broker ignores the options that only the other one has. */
export type PeerOptions = CaudalOptions & KafkaOptions;

/** The common part of both brokers. */
export interface Peer {
  readonly name: PeerName;
  /** host:port for clients. */
  readonly bootstrap: string;
  /** The folder that `log.dirs` or `--data-dir` names. */
  readonly dataFolder: string;
  /** The process id while it runs. */
  readonly pid: number | undefined;
  /** Stops it gracefully. Fails if it does not stop in time. */
  stop(): Promise<void>;
  /** Kills it by SIGKILL, like a crash. */
  kill(): Promise<void>;
  /** Starts it again on the same folder and port, after `stop` or `kill`. */
  start(): Promise<void>;
  /** Stops it if it runs and removes a temporary data folder. */
  remove(): Promise<void>;
}

/** The broker that this run tests. */
export function peerName(): PeerName {
  const name = process.env['CAUDAL_PEER'] ?? 'caudal';
  if (name !== 'caudal' && name !== 'kafka') {
    throw new Error(`CAUDAL_PEER is caudal or kafka, not ${name}`);
  }
  return name;
}

export function startPeer(options: PeerOptions = {}, name: PeerName = peerName()): Promise<Peer> {
  return name === 'kafka' ? startKafka(options) : startCaudal(options);
}

/** Partition folders by name, anywhere below the data folder. */
export async function partitionFolders(dataFolder: string): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const entry of await readdir(dataFolder, { recursive: true, withFileTypes: true })) {
    if (entry.isFile() && /^\d{20}\.log$/.test(entry.name)) {
      const name = entry.parentPath.slice(entry.parentPath.lastIndexOf('/') + 1);
      if (/-\d+$/.test(name)) {
        found.set(name, entry.parentPath);
      }
    }
  }
  return found;
}
