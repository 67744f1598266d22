// Creates the SCRAM users that `kafka-configs --zookeeper` has left for this broker (cli/kafka-tools/zookeeper-users.ts). Only a broker
// that the image starts with `zookeeper.connect` does this. It asks ZooKeeper only if Kafka, with the same settings, would take users
// from everybody who can write there.
//
// Invariant: a message is removed only after the controller has answered. So a crash loses no user, and a restart repeats no old password.

import { setTimeout as sleep } from 'node:timers/promises';
import { FolderMailbox, type Mailbox } from '../../common/os/mailbox/mailbox.ts';
import { isInThisContainer, ZooKeeperMailbox } from '../../common/os/mailbox/zookeeper-mailbox.ts';
import type { Logger } from '../../common/port/logger.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { readUserScramCredentialRecord } from '../../common/protocol/generated/record/user-scram-credential-record.ts';
import { ProtocolError } from '../../common/protocol/protocol-error.ts';
import { Reader } from '../../common/protocol/reader.ts';
import type { LoadedConfig } from '../config.ts';
import type { ControllerGate } from '../host/controller/controller-gate.ts';

const pollMs = 1_000;
/** The start waits this long for the users that are there already. ZooKeeper may be missing. */
const firstPollMsMax = 1_000;

export interface NewUsersOptions {
  readonly folder: string;
  readonly loaded: LoadedConfig;
  readonly controller: ControllerGate;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Kafka protects its users with the access rules of ZooKeeper, or checks the server with TLS. The mailbox does neither. */
function isProtected(settings: ReadonlyMap<string, string>): boolean {
  const isOn = (key: string): boolean => !/^(false|)$/i.test(settings.get(key)?.trim() ?? '');
  // `zookeeper.protocol` is Bitnami's variable KAFKA_ZOOKEEPER_PROTOCOL.
  const hasBitnamiTls = /ssl/i.test(settings.get('zookeeper.protocol') ?? '');
  return isOn('zookeeper.set.acl') || isOn('zookeeper.ssl.client.enable') || hasBitnamiTls;
}

/** Returns the value of `zookeeper.connect`, or undefined if the broker must not or need not ask that server. */
function zooKeeperToRead(loaded: LoadedConfig): string | undefined {
  const { static: given, cluster, zooKeeperSettings = new Map<string, string>() } = loaded;
  const address = zooKeeperSettings.get('zookeeper.connect');
  if (address === undefined || isInThisContainer(address) || isProtected(zooKeeperSettings)) return undefined;
  // Kafka with KRaft takes no users from ZooKeeper. The setting is a leftover then, and its host may belong to anybody.
  if (cluster !== undefined || given.has('process.roles')) return undefined;
  const hasScram = [...given].some(
    ([key, text]) => key.endsWith('sasl.enabled.mechanisms') && /scram/i.test(text),
  );
  return hasScram ? address : undefined;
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

/** Resolves after the first poll, and goes on until the signal. */
function watch(options: NewUsersOptions, mailbox: Mailbox): Promise<void> {
  // A message that cannot be removed must not undo each later change of its password. Its random salt makes a message unique.
  let lastApplied: Uint8Array | undefined;
  const poll = async (): Promise<void> => {
    if (options.signal.aborted) return;
    try {
      if (mailbox instanceof FolderMailbox) await mailbox.announceReader();
      for (const name of await mailbox.list()) {
        const message = await mailbox.read(name);
        if (lastApplied === undefined || Buffer.compare(message, lastApplied) !== 0)
          await createUser(options, message);
        lastApplied = message;
        await mailbox.remove(name);
      }
    } catch (error) {
      // A missing ZooKeeper and a read-only file system are normal. The next poll tries again.
      options.logger.debug('users of kafka-configs were not read', { error });
    }
    setTimeout(() => void poll(), pollMs).unref();
  };
  return poll();
}

export async function watchNewUsers(options: NewUsersOptions): Promise<void> {
  const mailboxes: Mailbox[] = [new FolderMailbox(options.folder)];
  const address = zooKeeperToRead(options.loaded);
  if (address !== undefined) {
    options.logger.warn('everybody who can write to ZooKeeper can set SCRAM passwords', {
      address,
      hint: 'remove zookeeper.connect, unless another container creates users with kafka-configs --zookeeper',
    });
    const zooKeeper = new ZooKeeperMailbox(address);
    options.signal.addEventListener('abort', () => zooKeeper.close());
    mailboxes.push(zooKeeper);
  }
  const firstPolls = Promise.all(mailboxes.map((mailbox) => watch(options, mailbox)));
  await Promise.race([firstPolls, sleep(firstPollMsMax)]);
}
