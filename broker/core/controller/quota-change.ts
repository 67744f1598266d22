// AlterClientQuotas. Each entity succeeds or fails by itself, with all its changes. A record is written only for a value that changes.

import { addressBytes } from '../../../common/base/host-address.ts';
import type { Decision } from '../../../common/base/machine.ts';
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasRequestEntry,
  AlterClientQuotasRequestOp,
} from '../../../common/protocol/generated/alter-client-quotas.ts';
import { clientQuotaRecord } from '../../../common/protocol/generated/record/client-quota-record.ts';
import {
  entityText,
  nameIn,
  type QuotaEntity,
  quotaEntityTypes,
  quotaKey,
  quotasIn,
} from '../metadata/client-quotas.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { apiError, noError, type ApiError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';
import { duplicatesOf } from './topics/topic-creation.ts';

/** Maximum number of changes in one request, and of characters in a name. They limit the size of the record batch. */
const changesMax = 10_000;
const nameLengthMax = 255;

/** The keys that an entity may have, each with its largest value. A key without one takes fractions too. */
type KeyLimits = ReadonlyMap<string, number | undefined>;

const clientKeys: KeyLimits = new Map([
  [quotaKey.produce, 2 ** 63],
  [quotaKey.fetch, 2 ** 63],
  [quotaKey.request, undefined],
  [quotaKey.mutation, undefined],
]);
const addressKeys: KeyLimits = new Map([[quotaKey.connection, 2 ** 31 - 1]]);

/** The response has one result for each entry. */
export function decideQuotaChange(
  { image }: ControllerView,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Decision<MetadataRecord, readonly ApiError[]> {
  if (entries.reduce((sum, { ops }) => sum + Math.max(1, ops.length), 0) > changesMax) {
    const error = apiError('POLICY_VIOLATION', `A request may change at most ${changesMax} quotas.`);
    return { records: [], response: entries.map(() => error) };
  }
  const before = new Map(quotasIn(image).map(({ entity, key, value }) => [entityText(entity) + key, value]));
  const duplicates = duplicatesOf(entries.map(({ entity }) => entityText(entity)));
  const records: MetadataRecord[] = [];
  const response = entries.map((entry) => {
    const { entity, ops } = entry;
    const text = entityText(entity);
    const problem = duplicates.has(text) ? `Ignoring duplicate entity ${text}` : entryProblem(entry);
    if (problem !== undefined) return apiError('INVALID_REQUEST', problem);
    for (const { key, value, remove } of ops) {
      if (before.get(text + key) === (remove ? undefined : value)) continue;
      const record = clientQuotaRecord({ entity, key, value: remove ? 0 : value, remove });
      records.push({ type: 'ClientQuotaRecord', value: record });
    }
    return noError;
  });
  return { records: validateOnly ? [] : records, response };
}

function entryProblem({ entity, ops }: AlterClientQuotasRequestEntry): string | undefined {
  const [duplicate] = duplicatesOf(ops.map(({ key }) => key));
  if (duplicate !== undefined) return `Duplicate quota key ${duplicate}`;
  const keys = nameIn(entity, 'ip') === undefined ? clientKeys : addressKeys;
  return (
    entityProblem(entity) ??
    ops.map((op) => (op.remove ? undefined : valueProblem(op, keys))).find((text) => text !== undefined)
  );
}

function entityProblem(entity: QuotaEntity): string | undefined {
  if (entity.length === 0) return 'Invalid empty client quota entity';
  for (const { entityType, entityName } of entity) {
    if (!quotaEntityTypes.includes(entityType)) return `Unhandled client quota entity type: ${entityType}`;
    if (entityName === '') return `Empty ${entityType} not supported`;
    if ((entityName?.length ?? 0) > nameLengthMax)
      return `The name of a ${entityType} has at most ${nameLengthMax} characters`;
  }
  const [duplicate] = duplicatesOf(entity.map(({ entityType }) => entityType));
  if (duplicate !== undefined) return `Invalid client quota entity, duplicate entity entry ${duplicate}`;
  const address = nameIn(entity, 'ip');
  if (address === undefined) return undefined;
  if (entity.length > 1) return 'An ip entity cannot be combined with a user or a client-id';
  return address === null || addressBytes(address).length > 0 ? undefined : `${address} is not an IP address`;
}

function valueProblem({ key, value }: AlterClientQuotasRequestOp, keys: KeyLimits): string | undefined {
  if (!keys.has(key)) return `Invalid configuration key ${key}`;
  if (Number.isNaN(value) || value <= 0) return `Quota ${key} must be greater than 0`;
  const integerMax = keys.get(key);
  if (value > (integerMax ?? Number.MAX_VALUE)) return `Proposed value for ${key} is too large.`;
  return integerMax === undefined || Number.isInteger(value)
    ? undefined
    : `${key} cannot be a fractional value.`;
}
