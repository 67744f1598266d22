/** Reading and changing the quotas of users, client ids and addresses (KIP-546). */
import { errorCode } from '../broker/protocol/error-codes.ts';
import { alterClientQuotasApi } from '../broker/protocol/generated/alter-client-quotas.ts';
import { describeClientQuotasApi } from '../broker/protocol/generated/describe-client-quotas.ts';
import type { Cluster } from './cluster.ts';
import { ApiError } from './errors.ts';

/** The owner of quotas. The name `null` stands for the default. */
export type QuotaOwner = Readonly<Partial<Record<'user' | 'client-id' | 'ip', string | null>>>;

/** Returns the quotas of exactly this owner, by key. Rejects with ApiError. */
export async function describeQuotas(cluster: Cluster, owner: QuotaOwner): Promise<Map<string, number>> {
  const components = Object.entries(owner).map(([entityType, match]) => ({
    entityType,
    matchType: match === null ? 1 : 0,
    match,
  }));
  const connection = await cluster.any();
  const response = await connection.request(describeClientQuotasApi, { components, strict: true });
  if (response.errorCode !== errorCode.NONE)
    throw new ApiError(response.errorCode, 'quotas', response.errorMessage);
  return new Map(response.entries?.[0]?.values.map(({ key, value }) => [key, value]));
}

/** Changes only the given keys; `undefined` removes a quota. Rejects with ApiError. */
export async function alterQuotas(
  cluster: Cluster,
  owner: QuotaOwner,
  quotas: Readonly<Record<string, number | undefined>>,
): Promise<void> {
  const entity = Object.entries(owner).map(([entityType, entityName]) => ({ entityType, entityName }));
  const ops = Object.entries(quotas).map(([key, value]) => ({
    key,
    value: value ?? 0,
    remove: value === undefined,
  }));
  const request = { entries: [{ entity, ops }], validateOnly: false };
  const [result] = (await cluster.askAdmin(alterClientQuotasApi, request)).entries;
  const code = result?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
  if (code !== errorCode.NONE) throw new ApiError(code, 'quotas', result?.errorMessage);
}
