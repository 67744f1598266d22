/** `caudal schema delete`. A registry needs a soft deletion before a permanent one, so `--permanent` makes both. */
import { registryErrorCode } from '../../common/admin-api/schema-registry.ts';
import { printable } from '../../common/base/printable.ts';
import { SchemaError } from '../../common/schemas/codec.ts';
import {
  type RegistryClient,
  RegistryError,
  unlessMissing,
  type VersionChoice,
} from '../../common/schemas/registry-client.ts';
import type { DeleteOptions } from '../delete-options.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError, oneLine } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import { versionName } from './whole-schemas.ts';

export interface SchemaDeleteOptions extends DeleteOptions {
  readonly permanent: boolean;
}

interface Deletion {
  readonly subject: string;
  /** Undefined for the whole subject. */
  readonly version: number | undefined;
  readonly hasLiveVersions: boolean;
}

async function execute(
  client: RegistryClient,
  { subject, version, hasLiveVersions }: Deletion,
  isPermanent: boolean,
): Promise<void> {
  const send = (permanent: boolean): Promise<unknown> =>
    version === undefined
      ? client.deleteSubject(subject, { permanent })
      : client.deleteVersion(subject, version, { permanent });
  if (hasLiveVersions && isPermanent) {
    // Caudal's registry names an obstacle to the permanent deletion before it asks for the soft one. Nothing has changed by then.
    try {
      return void (await send(true));
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error;
      if (error.errorCode === registryErrorCode.operationNotPermitted)
        throw new CommandError(oneLine(`nothing was deleted: ${error.message}`));
      if (error.kind === 'unavailable') throw error;
    }
  }
  if (hasLiveVersions) await send(false);
  if (!isPermanent) return;
  try {
    await send(true);
  } catch (error) {
    if (!(error instanceof SchemaError && hasLiveVersions)) throw error;
    throw new CommandError(
      oneLine(`the soft deletion is done, but the permanent one has failed: ${error.message}`),
    );
  }
}

/** Without `choice`, it deletes all versions. */
export async function deleteSchema(
  client: RegistryClient,
  subject: string,
  choice: VersionChoice | undefined,
  options: SchemaDeleteOptions,
): Promise<void> {
  const { permanent, dryRun, output } = options;
  const live = (await unlessMissing(client.versions(subject))) ?? [];
  const all = (await unlessMissing(client.versions(subject, { deleted: true }))) ?? [];
  // The question and both requests must mean the same version, so `latest` becomes a number first.
  const version = choice === 'latest' ? Math.max(0, ...live) : choice;
  const isChosen = (number: number): boolean => version === undefined || number === version;
  const versions = (permanent ? all : live).filter(isChosen);
  const what = printable(version ? versionName(subject, version) : `subject ${subject}`);
  const finish = (text: string, deleted: boolean): Promise<void> =>
    report(output, [{ name: subject, text, value: { versions, permanent, deleted } }], []);
  if (versions.length === 0) {
    const isSoftDeleted = all.some(isChosen);
    if (options.ifExists) return finish(`There is no ${what}.`, false);
    throw new CommandError(
      isSoftDeleted
        ? `${what} is already soft-deleted; --permanent removes it for good`
        : `there is no ${what}; see \`caudal schema list --deleted\``,
    );
  }
  const action = `${what}${version === undefined ? ` (versions ${versions.join(', ')})` : ''}${permanent ? ' for good' : ''}`;
  if (dryRun) return finish(`Would delete ${action}.`, false);
  const effect = permanent
    ? 'Records with these schemas can no longer be decoded, unless another subject has them.'
    : 'Records with these schemas can still be decoded.';
  if (!options.yes && !(await confirmed(`${effect} Delete ${action}?`)))
    throw new CommandError('nothing was deleted');
  await execute(client, { subject, version, hasLiveVersions: live.some(isChosen) }, permanent);
  await finish(`Deleted ${action}.`, true);
}
