// The parts of the metadata that consist of the last record for each key: controllers, SCRAM credentials, client quotas and delegation
// tokens. Caudal does not use the tokens. Nodes that run Apache Kafka write them, and must find them again in the snapshots of a Caudal node.

import type { RegisterControllerRecord } from '../../../common/protocol/generated/record/register-controller-record.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import type { MetadataRecord } from './metadata-record.ts';

export type KeyedRecord = Extract<
  MetadataRecord,
  {
    readonly type:
      | `${'' | 'Remove'}${'UserScramCredential' | 'DelegationToken'}Record`
      | `${'Register' | 'Unregister'}ControllerRecord`
      | 'ClientQuotaRecord'
      | 'ZkMigrationStateRecord';
  }
>;

/** In the order of their first records. */
export type KeyedRecords = ReadonlyMap<string, KeyedRecord>;

export const noKeyedRecords: KeyedRecords = new Map();

interface Change {
  /** What the record is about. */
  readonly key: string;
  readonly isRemoval?: boolean;
}

const controllerKey = (id: number): string => `controller ${id}`;
const scramKey = (name: string, mechanism: number): string => `scram ${mechanism} ${name}`;

function changeOf({ type, value }: KeyedRecord): Change {
  switch (type) {
    case 'RegisterControllerRecord':
      return { key: controllerKey(value.controllerId) };
    case 'UnregisterControllerRecord':
      return { key: controllerKey(value.controllerId), isRemoval: true };
    case 'UserScramCredentialRecord':
      return { key: scramKey(value.name, value.mechanism) };
    case 'RemoveUserScramCredentialRecord':
      return { key: scramKey(value.name, value.mechanism), isRemoval: true };
    case 'DelegationTokenRecord':
      return { key: `token ${value.tokenId}` };
    case 'RemoveDelegationTokenRecord':
      return { key: `token ${value.tokenId}`, isRemoval: true };
    case 'ClientQuotaRecord': {
      const entity = value.entity.map(({ entityType, entityName }) => [entityType, entityName]).sort();
      return { key: `quota ${JSON.stringify([value.key, entity])}`, isRemoval: value.remove };
    }
    case 'ZkMigrationStateRecord':
      return { key: 'migration' };
  }
}

export class KeyedRecordsDelta {
  #records: KeyedRecords;
  #changed: Map<string, KeyedRecord> | undefined;

  constructor(before: KeyedRecords) {
    this.#records = before;
  }

  apply(record: KeyedRecord): void {
    const { key, isRemoval = false } = changeOf(record);
    this.#changed ??= new Map(this.#records);
    if (isRemoval) this.#changed.delete(key);
    else this.#changed.set(key, record);
  }

  /** Removes all records. Those of a snapshot follow. */
  clear(): void {
    this.#records = noKeyedRecords;
    this.#changed = undefined;
  }

  toImage(): KeyedRecords {
    return this.#changed ?? this.#records;
  }
}

export function controllerIn(records: KeyedRecords, id: number): RegisterControllerRecord | undefined {
  const record = records.get(controllerKey(id));
  return record?.type === 'RegisterControllerRecord' ? record.value : undefined;
}

/** The registrations of the controllers. */
export function* controllersIn(records: KeyedRecords): Generator<RegisterControllerRecord> {
  for (const { type, value } of records.values()) if (type === 'RegisterControllerRecord') yield value;
}

export function scramCredentialIn(
  records: KeyedRecords,
  name: string,
  mechanism: number,
): UserScramCredentialRecord | undefined {
  const record = records.get(scramKey(name, mechanism));
  return record?.type === 'UserScramCredentialRecord' ? record.value : undefined;
}

export function* scramCredentialsIn(records: KeyedRecords): Generator<UserScramCredentialRecord> {
  for (const { type, value } of records.values()) if (type === 'UserScramCredentialRecord') yield value;
}
