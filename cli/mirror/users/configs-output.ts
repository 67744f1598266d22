/**
 * Reads the output of `kafka-configs.sh --zookeeper … --describe --entity-type users`, which is the same from Kafka 2.0 to 3.9:
 *
 *     Configs for user-principal 'alice' are SCRAM-SHA-256=salt=…,stored_key=…,server_key=…,iterations=4096,producer_byte_rate=1024
 *     Configs for default user-principal are consumer_byte_rate=2048
 *     Configs for user-principal 'alice', client-id 'app' are consumer_byte_rate=4096
 *
 * It also reads the quotas that the tool prints for the entity types `clients` and `ips`.
 *
 * Invariants:
 * - Lines of warnings and logs are ignored, but never a line with a part of a credential. So no user is left out silently.
 * - An error names a line by its number, and never shows its keys.
 */
import type { SourceUsers } from '../../../broker/offline/kafka-users.ts';
import { bytesOfBase64 } from '../../../common/peer/sasl/text.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import { type ScramMechanismName, scramMechanisms } from '../../../common/protocol/scram-credential.ts';
import { CommandError } from '../../terminal/failure.ts';

type QuotaEntity = SourceUsers['quotas'][number]['entity'];

/** Kafka does not escape a name. The values have no quote, so the last `are` ends the owner. */
const entryPattern = /^(?:Quota c|SCRAM credential c|C)onfigs for (.+) are(?:\s+([^']*))?$/;
const partOfEntry = /onfigs for |stored_key=|server_key=|iterations=|SCRAM-SHA-\d+=|_rate=/;
const credentialPattern =
  /^(SCRAM-SHA-(?:256|512))=salt=([^,]+),stored_key=([^,]+),server_key=([^,]+),iterations=(\d{1,9})$/;
/** A comma separates settings, but also the fields of a credential. */
const betweenSettings = /,\s*(?!stored_key=|server_key=|iterations=|\s)/;

function entityOf(owner: string): QuotaEntity | undefined {
  const address = /^(?:ips? '(.*)'|(?:the )?default ips?)$/.exec(owner);
  if (address !== null) return [{ entityType: 'ip', entityName: address[1] ?? null }];
  const user = /^(?:user-principal '(.*)'|(?:the )?default user-principal)/.source;
  const client = /(?:client-id '(.*)'|(?:the )?default client-id)$/.source;
  const both = new RegExp(`${user}, ${client}`).exec(owner);
  if (both !== null)
    return [
      { entityType: 'user', entityName: both[1] ?? null },
      { entityType: 'client-id', entityName: both[2] ?? null },
    ];
  const userAlone = new RegExp(`${user}$`).exec(owner);
  if (userAlone !== null) return [{ entityType: 'user', entityName: userAlone[1] ?? null }];
  const clientAlone = new RegExp(`^${client}`).exec(owner);
  return clientAlone === null ? undefined : [{ entityType: 'client-id', entityName: clientAlone[1] ?? null }];
}

function credentialOf(name: string, setting: string): UserScramCredentialRecord | undefined {
  const [, mechanism, ...fields] = credentialPattern.exec(setting) ?? [];
  if (mechanism === undefined) return undefined;
  const [salt, storedKey, serverKey] = fields.slice(0, 3).map(bytesOfBase64);
  if (salt === undefined || storedKey === undefined || serverKey === undefined) return undefined;
  const { code } = scramMechanisms[mechanism as ScramMechanismName];
  return { name, mechanism: code, salt, storedKey, serverKey, iterations: Number(fields[3]) };
}

/** `source` names the file in errors. If the text has a setting twice, the later line counts. Throws CommandError. */
export function parseConfigsOutput(source: string, text: string): SourceUsers {
  const credentials = new Map<string, UserScramCredentialRecord>();
  const quotas = new Map<string, SourceUsers['quotas'][number]>();
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const failure = (problem: string): CommandError =>
      new CommandError(`${source}, line ${index + 1}: ${problem}`);
    const broken = 'it is incomplete or changed; redirect the output of kafka-configs.sh into a file';
    const [, owner = '', settings = ''] = entryPattern.exec(line.trim()) ?? [];
    const entity = entityOf(owner);
    if (entity === undefined) {
      if (owner !== '') throw failure('it describes no user, client or address; use --entity-type users');
      if (partOfEntry.test(line)) throw failure(broken);
      continue;
    }
    const user = entity.length === 1 && entity[0]!.entityType === 'user' ? entity[0]!.entityName : null;
    for (const setting of settings === '' ? [] : settings.split(betweenSettings)) {
      if (/^SCRAM-SHA-\d+=iterations=/.test(setting))
        throw failure(
          'it has no keys, because no broker shows them; run kafka-configs.sh with --zookeeper, or name the folder of a KRaft node',
        );
      const credential = user === null ? undefined : credentialOf(user, setting);
      const [, key, value] = /^([a-z_]+)=(\d+(?:\.\d+)?(?:E-?\d+)?)$/.exec(setting) ?? [];
      if (credential !== undefined) credentials.set(`${credential.mechanism} ${user}`, credential);
      else if (key !== undefined)
        quotas.set(JSON.stringify([entity, key]), { entity, key, value: Number(value) });
      else throw failure(broken);
    }
  }
  return { credentials: [...credentials.values()], quotas: [...quotas.values()] };
}
