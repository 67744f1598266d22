/** `caudal user list`, `set-password` and `delete`: the SCRAM credentials in the metadata of the cluster. */
import { printable } from '../../common/base/printable.ts';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import type { ScramMechanismName } from '../../common/protocol/scram-credential.ts';
import {
  deleteScramCredential,
  describeScramCredentials,
  setScramCredential,
} from '../../client/admin/scram-credentials.ts';
import type { Cluster } from '../../client/cluster.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { readNewPassword } from './password.ts';

export interface SetPasswordOptions {
  readonly mechanism?: readonly ScramMechanismName[];
  readonly passwordFile?: string;
  readonly iterations: number;
  readonly output: OutputForm;
}

export interface UserDeleteOptions {
  readonly mechanism?: readonly ScramMechanismName[];
  readonly yes: boolean;
  readonly ifExists: boolean;
  readonly output: OutputForm;
}

const mechanismsOf = async (cluster: Cluster, user: string): Promise<ScramMechanismName[]> =>
  (await describeScramCredentials(cluster, [user])).map(({ mechanism }) => mechanism).sort();

export async function listCommand(cluster: Cluster, output: OutputForm): Promise<void> {
  const credentials = (await describeScramCredentials(cluster)).sort((left, right) =>
    `${left.user} ${left.mechanism}` < `${right.user} ${right.mechanism}` ? -1 : 1,
  );
  const rows = credentials.map(({ user, mechanism, iterations }) => [user, mechanism, iterations]);
  const text = await render(output, {
    value: credentials,
    names: () => [...new Set(credentials.map(({ user }) => user))],
    text: () => table(['USER', 'MECHANISM', 'ITERATIONS'], rows),
  });
  process.stdout.write(text);
}

export async function setPasswordCommand(
  cluster: Cluster,
  user: string,
  options: SetPasswordOptions,
): Promise<void> {
  const password = await readNewPassword(options.passwordFile);
  // Without --mechanism, all credentials of the user change. Otherwise the old password would stay valid.
  const existing = await mechanismsOf(cluster, user);
  const fallback = existing.length > 0 ? existing : (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const);
  const mechanisms = [...new Set(options.mechanism ?? fallback)];
  const { iterations } = options;
  for (const mechanism of mechanisms)
    await setScramCredential(cluster, nodeCryptography, { user, mechanism, password, iterations });
  const created = existing.length === 0;
  const text = `${created ? 'Created' : 'Set the password of'} user ${printable(user)} for ${mechanisms.join(' and ')}.`;
  await report(options.output, [{ name: user, text, value: { created, mechanisms } }], []);
}

export async function deleteCommand(
  cluster: Cluster,
  user: string,
  options: UserDeleteOptions,
): Promise<void> {
  const { mechanism: chosen, yes, ifExists, output } = options;
  const mechanisms = (await mechanismsOf(cluster, user)).filter((one) => chosen?.includes(one) ?? true);
  if (mechanisms.length === 0) {
    const missing = `no user ${printable(user)}${chosen === undefined ? '' : ` for ${chosen.join(' or ')}`}`;
    if (!ifExists) throw new CommandError(`there is ${missing}; see \`caudal user list\``);
    return report(
      output,
      [{ name: user, text: `There is ${missing}.`, value: { deleted: false, mechanisms } }],
      [],
    );
  }
  const subject = `user ${printable(user)} for ${mechanisms.join(' and ')}`;
  if (!yes && !(await confirmed(`Delete ${subject}, and close its connections?`)))
    throw new CommandError('nothing was deleted');
  for (const mechanism of mechanisms) await deleteScramCredential(cluster, { user, mechanism });
  return report(
    output,
    [{ name: user, text: `Deleted ${subject}.`, value: { deleted: true, mechanisms } }],
    [],
  );
}
