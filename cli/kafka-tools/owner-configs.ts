/** `kafka-configs` for users, clients and addresses: quotas, and the SCRAM credentials of users. No error shows a password. */
import { nodeCryptography } from '../../common/os/cryptography.ts';
import {
  scramIterationsMax,
  scramIterationsMin,
  type ScramMechanismName,
  scramMechanisms,
} from '../../common/protocol/scram-credential.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { ConfigChange } from '../../client/admin/configs.ts';
import { alterQuotas, describeQuotas, listQuotas, type QuotaOwner } from '../../client/admin/quotas.ts';
import {
  deleteScramCredential,
  describeScramCredentials,
  setScramCredential,
} from '../../client/admin/scram-credentials.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { inHashOrder } from './hash-order.ts';
import { javaDouble } from './java-double.ts';
import { printLine } from './tool.ts';

/** A type with the name `undefined` stands for all owners of that type. */
export type OwnerQuery = Readonly<Record<string, string | null | undefined>>;

const labels = { user: 'user-principal', 'client-id': 'client-id', ip: 'ip' } as const;

export const isMechanism = (key: string): key is ScramMechanismName => Object.hasOwn(scramMechanisms, key);
const isOnlyUser = (owner: OwnerQuery): boolean =>
  Object.keys(owner).join() === 'user' && owner['user'] !== null;

export async function printOwners(cluster: Cluster, query: OwnerQuery): Promise<void> {
  for (const { owner, quotas } of await cluster.retry(() => listQuotas(cluster, query))) {
    const names = Object.entries(labels).flatMap(([type, label]) => {
      const name = owner[type as keyof QuotaOwner];
      return name === undefined ? [] : name === null ? `the default ${label}` : `${label} '${name}'`;
    });
    const values = inHashOrder([...quotas], ([key]) => key, 1).map(
      ([key, value]) => `${key}=${javaDouble(value)}`,
    );
    printLine(`Quota configs for ${names.join(', ')} are ${values.join(', ')}`);
  }
  if (!isOnlyUser(query)) return;
  const name = query['user'];
  const all = await describeScramCredentials(cluster, typeof name === 'string' ? [name] : undefined);
  for (const [user, credentials] of Map.groupBy(all, (one) => one.user)) {
    const values = credentials.map(({ mechanism, iterations }) => `${mechanism}=iterations=${iterations}`);
    printLine(`SCRAM credential configs for user-principal '${user}' are ${values.join(', ')}`);
  }
}

export function credentialOf(mechanism: string, text: string): { password: string; iterations: number } {
  const [, count = '-1', password] = /^(?:iterations=(-?\d+),)?password=(.+)$/s.exec(text) ?? [];
  if (password === undefined)
    throw new UsageError(`${mechanism} takes [password=TEXT] or [iterations=COUNT,password=TEXT]`);
  const iterations = count === '-1' ? scramIterationsMin : Number(count);
  if (iterations < scramIterationsMin || iterations > scramIterationsMax)
    throw new UsageError(`${mechanism} takes ${scramIterationsMin} to ${scramIterationsMax} iterations`);
  return { password, iterations };
}

function rejectMissing(keys: readonly string[], existing: readonly string[]): void {
  const missing = keys.filter((key) => !existing.includes(key));
  if (missing.length > 0) throw new CommandError(`Invalid config(s): ${missing.join(',')}`);
}

async function alterCredentials(
  cluster: Cluster,
  user: string,
  { set, remove }: ConfigChange,
): Promise<void> {
  const added = [...set].map(([key, text]) => ({
    user,
    mechanism: key as ScramMechanismName,
    ...credentialOf(key, text),
  }));
  if (remove.length > 0)
    rejectMissing(
      remove,
      (await describeScramCredentials(cluster, [user])).map(({ mechanism }) => mechanism),
    );
  for (const mechanism of remove.filter(isMechanism))
    await deleteScramCredential(cluster, { user, mechanism });
  for (const credential of added) await setScramCredential(cluster, nodeCryptography, credential);
}

export async function alterOwner(cluster: Cluster, owner: OwnerQuery, change: ConfigChange): Promise<void> {
  const { set, remove } = change;
  const keys = [...set.keys(), ...remove];
  if (keys.some(isMechanism)) {
    if (!isOnlyUser(owner) || !keys.every(isMechanism))
      throw new UsageError(
        'SCRAM credentials need the name of one user, and cannot be altered together with quotas',
      );
    return alterCredentials(cluster, owner['user']!, change);
  }
  const quotas = new Map<string, number | undefined>(remove.map((key) => [key, undefined]));
  for (const [key, text] of set) {
    if (text === '' || !Number.isFinite(Number(text)))
      throw new UsageError(`${key} must be a quota with a number`);
    quotas.set(key, Number(text));
  }
  if (remove.length > 0)
    rejectMissing(remove, [...(await cluster.retry(() => describeQuotas(cluster, owner))).keys()]);
  return cluster.retry(() => alterQuotas(cluster, owner, Object.fromEntries(quotas)));
}
