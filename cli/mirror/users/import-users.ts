/**
 * `caudal mirror import-users`: stores the SCRAM credentials and the quotas of another cluster, so that its users keep their passwords.
 *
 * Invariants:
 * - Without `--replace`, no credential and no quota of this cluster changes. So the command can run again at any time.
 * - No output has a salt or a key.
 */
import { existsSync, statSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';

import type { SourceUsers } from '../../../broker/offline/kafka-users.ts';
import { printable } from '../../../common/base/printable.ts';
import { decodeText } from '../../../common/base/text/text-decoding.ts';
import { readTextFile } from '../../../common/os/text-file.ts';
import { importScramCredentialsApi } from '../../../common/protocol/generated/import-scram-credentials.ts';
import { alterQuotas, describeQuotas, type QuotaOwner } from '../../../client/admin/quotas.ts';
import { type ImportOutcome, importScramCredentials } from '../../../client/admin/scram-credentials.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { ownerText } from '../../quota/quotas.ts';
import { confirmed } from '../../terminal/confirm.ts';
import { CommandError, explain } from '../../terminal/failure.ts';
import { type OutputForm, render } from '../../terminal/render.ts';
import { counted, someOf } from '../words.ts';
import { parseConfigsOutput } from './configs-output.ts';

export interface ImportUsersOptions {
  readonly replace: boolean;
  readonly skipQuotas: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly output: OutputForm;
}

interface ImportResult {
  readonly users: { readonly name: string; readonly outcome: ImportOutcome }[];
  readonly quotas: {
    readonly owner: QuotaOwner;
    readonly key: string;
    readonly value: number;
    readonly outcome: ImportOutcome;
  }[];
  readonly errors: string[];
}

const zooKeeperAdvice =
  'With ZooKeeper, run `kafka-configs.sh --zookeeper HOST:PORT --describe --entity-type users > users.txt`, and import users.txt';

/** `path` is a KRaft folder, a file, or `-` for stdin. */
export async function readUsers(path: string): Promise<SourceUsers> {
  const source = path === '-' ? 'stdin' : path;
  let users: SourceUsers;
  if (path === '-') {
    users = parseConfigsOutput(source, decodeText(await buffer(process.stdin)));
  } else if (/^[\w.-]+:\d+([,/]|$)/.test(path) && !existsSync(path)) {
    throw new CommandError(
      `${path} is an address, but the command reads a file or a folder. ${zooKeeperAdvice}`,
    );
  } else if (statSync(path).isDirectory()) {
    const read = (await import('../../../broker/offline/kafka-users.ts')).readKraftUsers(path);
    if ('problem' in read)
      throw new CommandError(
        read.lacksMetadata === true ? `${read.problem}. ${zooKeeperAdvice}` : read.problem,
      );
    users = read;
  } else {
    users = parseConfigsOutput(source, readTextFile(path));
  }
  if (users.credentials.length + users.quotas.length === 0)
    throw new CommandError(
      `${source} has no SCRAM credential and no quota; with KRaft, give the data folder of a node. ${zooKeeperAdvice}`,
    );
  return users;
}

function quotaOutcome(stored: number | undefined, value: number, replace: boolean): ImportOutcome {
  if (stored === undefined) return 'created';
  if (stored === value) return 'equal';
  return replace ? 'replaced' : 'kept';
}

async function runImport(
  cluster: Cluster,
  { credentials, quotas }: SourceUsers,
  options: { readonly replace: boolean; readonly validateOnly: boolean },
): Promise<ImportResult> {
  const result: ImportResult = { users: [], quotas: [], errors: [] };
  for (const [name, outcome] of await importScramCredentials(cluster, credentials, options))
    if (outcome instanceof ApiError) result.errors.push(explain(outcome)!);
    else result.users.push({ name, outcome });
  for (const { entity, key, value } of quotas) {
    const owner = Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName]));
    try {
      const stored = await cluster.retry(() => describeQuotas(cluster, owner));
      const outcome = quotaOutcome(stored.get(key), value, options.replace);
      if (!options.validateOnly && (outcome === 'created' || outcome === 'replaced'))
        await cluster.retry(() => alterQuotas(cluster, owner, { [key]: value }));
      result.quotas.push({ owner, key, value, outcome });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      result.errors.push(`${printable(key)} of ${ownerText(owner)}: ${explain(error)}`);
    }
  }
  return result;
}

/** Returns a sentence about the users with this outcome, and one about the quotas. */
function sentences(
  { users, quotas }: ImportResult,
  outcome: ImportOutcome,
  verb: string,
  isWide = false,
): string {
  const names = {
    user: users.filter((user) => user.outcome === outcome).map(({ name }) => name),
    quota: quotas
      .filter((quota) => quota.outcome === outcome)
      .map(({ owner, key }) => `${key} of ${ownerText(owner)}`),
  };
  return Object.entries(names)
    .filter(([, list]) => list.length > 0)
    .map(([noun, list]) => `${verb} ${counted(list.length, noun)}: ${someOf(list, isWide)}.\n`)
    .join('');
}

function resultText(result: ImportResult, dryRun: boolean, isWide: boolean): string {
  const kept = sentences(result, 'kept', 'This cluster keeps its own, different values for', isWide);
  return [
    sentences(result, 'created', dryRun ? 'Would import' : 'Imported', isWide),
    sentences(result, 'replaced', dryRun ? 'Would replace' : 'Replaced', isWide),
    sentences(result, 'equal', 'This cluster already has', isWide),
    kept === '' ? '' : `${kept}Add --replace to take the values of the source.\n`,
  ].join('');
}

export async function importUsersCommand(
  cluster: Cluster,
  found: SourceUsers,
  { replace, skipQuotas, dryRun, yes, output }: ImportUsersOptions,
): Promise<void> {
  if (!(await cluster.admin()).serves(importScramCredentialsApi))
    throw new CommandError(
      'this cluster cannot import users: it runs Apache Kafka or an older release of Caudal; --bootstrap-server must name the new cluster',
    );
  const source = skipQuotas ? { ...found, quotas: [] } : found;
  if (replace && !dryRun && !yes) {
    const plan = await runImport(cluster, source, { replace, validateOnly: true });
    const replaced = sentences(plan, 'replaced', 'This replaces');
    if (replaced !== '' && !(await confirmed(`${replaced}Continue?`)))
      throw new CommandError('nothing was imported');
  }
  const result = await runImport(cluster, source, { replace, validateOnly: dryRun });
  const { users, quotas, errors } = result;
  const text = await render(output, {
    value: { dryRun, users, quotas },
    names: () => users.map(({ name }) => name),
    text: () => resultText(result, dryRun, false),
    wide: () => resultText(result, dryRun, true),
  });
  process.stdout.write(text);
  if (errors.length > 0) throw new CommandError(errors.join('\n'));
}
