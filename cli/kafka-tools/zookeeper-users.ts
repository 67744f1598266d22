/**
 * `kafka-configs --zookeeper` in the image: leaves SCRAM credentials where the broker finds them, now or at its start
 * (broker/process/new-users.ts). A message has the keys that a broker stores, not the password.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { nodeCryptography } from '../../common/os/cryptography.ts';
import { FolderMailbox } from '../../common/os/mailbox/mailbox.ts';
import { isInThisContainer, ZooKeeperMailbox } from '../../common/os/mailbox/zookeeper-mailbox.ts';
import { saltPassword } from '../../common/peer/sasl/scram.ts';
import { writeUserScramCredentialRecord } from '../../common/protocol/generated/record/user-scram-credential-record.ts';
import {
  scramCredential,
  type ScramMechanismName,
  scramMechanisms,
} from '../../common/protocol/scram-credential.ts';
import { Writer } from '../../common/protocol/writer.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';

const waitMsMax = 60_000;
const pauseMs = 200;

export interface NewCredential {
  readonly user: string;
  readonly mechanism: ScramMechanismName;
  readonly password: string;
  readonly iterations: number;
}

async function messageOf(given: NewCredential): Promise<Uint8Array> {
  const mechanism = scramMechanisms[given.mechanism];
  const salted = await saltPassword(nodeCryptography, mechanism, { ...given, name: given.user });
  const writer = new Writer(256);
  writeUserScramCredentialRecord(writer, scramCredential(nodeCryptography, mechanism, salted), 0);
  return Buffer.concat(writer.take());
}

/** Returns the problem if ZooKeeper has not taken the messages within `waitMs`. */
async function putIntoZooKeeper(
  address: string,
  messages: readonly Uint8Array[],
  waitMs: number,
): Promise<string | undefined> {
  const mailbox = new ZooKeeperMailbox(address);
  for (const deadline = performance.now() + waitMs; ; await sleep(pauseMs)) {
    try {
      for (const message of messages) await mailbox.put(message);
      return undefined;
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      if (performance.now() >= deadline) return message || String(code);
    } finally {
      mailbox.close();
    }
  }
}

async function putIntoFolder(mailbox: FolderMailbox, messages: readonly Uint8Array[]): Promise<void> {
  for (const message of messages) await mailbox.put(message);
  for (
    const deadline = performance.now() + waitMsMax;
    (await mailbox.list()).length > 0;
    await sleep(pauseMs)
  ) {
    if (!(await mailbox.hasReader()))
      return printMessage('the broker of this container creates the user when it starts');
    if (performance.now() > deadline)
      throw new CommandError('the broker has not created the user yet; see its log');
  }
}

export async function leaveForBroker(
  { zooKeeper, folder }: { readonly zooKeeper: string; readonly folder: string },
  credentials: readonly NewCredential[],
): Promise<void> {
  const messages = await Promise.all(credentials.map(messageOf));
  const local = new FolderMailbox(folder);
  if (isInThisContainer(zooKeeper) || (await local.hasReader())) return putIntoFolder(local, messages);
  // A container with the settings of a broker works without ZooKeeper, whose service may have been removed.
  const isOfBroker = Object.keys(process.env).some(
    (name) => /^KAFKA_(CFG_)?(ADVERTISED_)?LISTENERS$/.test(name) && process.env[name]!.includes('://'),
  );
  const problem = await putIntoZooKeeper(zooKeeper, messages, isOfBroker ? 0 : waitMsMax);
  if (problem === undefined) return;
  if (isOfBroker) return putIntoFolder(local, messages);
  throw new CommandError(
    `ZooKeeper at ${zooKeeper} cannot pass the user on to the broker: ${problem}; name a broker with --bootstrap-server`,
  );
}
