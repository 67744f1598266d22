// Creates the SCRAM users that `kafka-configs --zookeeper` has left for this broker (cli/kafka-tools/zookeeper-users.ts). Only a broker
// that the image starts with `zookeeper.connect` does this. Like Kafka, it trusts everybody who can write to that ZooKeeper.
//
// Invariant: a message is removed only after the controller has answered. So a crash loses no user, and a restart repeats no old password.

import { setTimeout as sleep } from 'node:timers/promises';
import { parseJavaProperties } from '../../common/os/java-properties.ts';
import { FolderMailbox, type Mailbox } from '../../common/os/mailbox.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import { isInThisContainer, ZooKeeperMailbox } from '../../common/os/zookeeper-mailbox.ts';
import type { Logger } from '../../common/port/logger.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { readUserScramCredentialRecord } from '../../common/protocol/generated/record/user-scram-credential-record.ts';
import { ProtocolError } from '../../common/protocol/protocol-error.ts';
import { Reader } from '../../common/protocol/reader.ts';
import type { Setting } from '../config.ts';
import type { ControllerGate } from '../host/controller/controller-gate.ts';
import type { BrokerArguments } from './settings.ts';

const pollMs = 1_000;
/** The start waits this long for the users that are there already. ZooKeeper may be missing. */
const firstPollMsMax = 1_000;

export interface NewUsersOptions {
  readonly folder: string;
  readonly given: BrokerArguments;
  readonly ofImage: readonly Setting[];
  readonly controller: ControllerGate;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** The settings of ZooKeeper are no settings of Caudal, so the loaded configuration lacks their values. */
function zooKeeperToRead({ given, ofImage }: NewUsersOptions): string | undefined {
  const file = given.configFile ?? process.env['CAUDAL_CONFIG'];
  const settings = new Map([
    ...ofImage.map(({ key, text }) => [key, text] as const),
    ...(file?.endsWith('.properties') === true
      ? Object.entries(parseJavaProperties(readTextFile(file)))
      : []),
    ...given.settings,
  ]);
  const address = settings.get('zookeeper.connect');
  // With this setting, Kafka takes users only from those who have logged in to ZooKeeper. The mailbox has no such protection.
  const isProtected = settings.get('zookeeper.set.acl')?.trim().toLowerCase() === 'true';
  return address === undefined || isProtected || isInThisContainer(address) ? undefined : address;
}

async function createUser({ controller, logger }: NewUsersOptions, message: Uint8Array): Promise<void> {
  try {
    const credential = readUserScramCredentialRecord(new Reader(message), 0);
    const [result] = await controller.propose('alterScramCredentials', {
      deletions: [],
      upsertions: [credential],
    });
    if (result?.errorCode === errorCode.NONE)
      logger.info('kafka-configs has set a password', { user: credential.name });
    else logger.warn('a user of kafka-configs is invalid', { reason: result?.errorMessage });
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    logger.warn('a user of kafka-configs is invalid', { reason: error.message });
  }
}

async function poll(options: NewUsersOptions, mailbox: Mailbox): Promise<void> {
  try {
    if (mailbox instanceof FolderMailbox) await mailbox.announceReader();
    for (const name of await mailbox.list()) {
      await createUser(options, await mailbox.read(name));
      await mailbox.remove(name);
    }
  } catch (error) {
    // A missing ZooKeeper and a read-only file system are normal. The next poll tries again.
    options.logger.debug('users of kafka-configs were not read', { error });
  }
}

/** Resolves after the first poll, and goes on until the signal. */
async function watch(options: NewUsersOptions, mailbox: Mailbox): Promise<void> {
  await poll(options, mailbox);
  const next = (): void => void (options.signal.aborted || watch(options, mailbox));
  setTimeout(next, pollMs).unref();
}

export async function watchNewUsers(options: NewUsersOptions): Promise<void> {
  const mailboxes: Mailbox[] = [new FolderMailbox(options.folder)];
  const address = zooKeeperToRead(options);
  if (address !== undefined) {
    const zooKeeper = new ZooKeeperMailbox(address);
    options.signal.addEventListener('abort', () => zooKeeper.close());
    mailboxes.push(zooKeeper);
  }
  const firstPolls = Promise.all(mailboxes.map((mailbox) => watch(options, mailbox)));
  await Promise.race([firstPolls, sleep(firstPollMsMax)]);
}
