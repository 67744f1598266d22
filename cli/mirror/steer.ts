/** The commands of `caudal mirror` that are one request: `pause`, `resume`, `start` of new topics, and `delete`. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { alterMirror, describeMirrors } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError, oneLine, printMessage } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';
import { someOf, topicsText } from './words.ts';

const pastTenses = { pause: 'Paused', resume: 'Resumed', start: 'Started' } as const;

export type SteeringVerb = keyof typeof pastTenses;

export interface SteerOptions {
  readonly topic?: readonly string[];
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export interface MirrorDeleteOptions {
  readonly ifExists: boolean;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export async function steerCommand(
  cluster: Cluster,
  { action, name }: { readonly action: SteeringVerb; readonly name: string },
  { topic, dryRun, output }: SteerOptions,
): Promise<void> {
  await cluster.any();
  const alteration = { name, action, topics: topic, validateOnly: dryRun };
  const { topics, warnings } = await alterMirror(cluster, alteration).catch((error: unknown) => {
    // The general hint for this code names a flag of `topic create`.
    const isTaken = error instanceof ApiError && error.code === errorCode.TOPIC_ALREADY_EXISTS;
    throw isTaken ? new CommandError(oneLine(error.detail ?? error.message)) : error;
  });
  for (const { message } of warnings) printMessage(message);
  const verb = dryRun ? `Would ${action}` : pastTenses[action];
  const isWide = output === 'wide';
  // The topics of a pattern for `start` are not known before the source cluster has listed them.
  const selection = action === 'start' ? someOf(topic ?? [], isWide) : topicsText(topics, isWide);
  const text = `${verb} mirror ${name} for ${selection}.`;
  await report(output, [{ name, text, value: { dryRun, topics } }], []);
}

export async function deleteCommand(
  cluster: Cluster,
  name: string,
  { ifExists, yes, dryRun, output }: MirrorDeleteOptions,
): Promise<void> {
  await cluster.any();
  // The request itself succeeds without a mirror, so that a client can repeat it.
  if ((await describeMirrors(cluster, { names: [name] })).length === 0) {
    if (!ifExists) throw new CommandError(`there is no mirror ${name}; see \`caudal mirror list\``);
    return report(output, [{ name, text: `There is no mirror ${name}.`, value: { deleted: false } }], []);
  }
  await alterMirror(cluster, { name, action: 'delete', validateOnly: true });
  if (dryRun)
    return report(output, [{ name, text: `Would delete mirror ${name}.`, value: { deleted: false } }], []);
  if (!yes && !(await confirmed(`Delete mirror ${name} with its settings and secrets? Its topics stay.`)))
    throw new CommandError('nothing was deleted');
  await alterMirror(cluster, { name, action: 'delete' });
  return report(
    output,
    [{ name, text: `Deleted mirror ${name}. Its topics stay.`, value: { deleted: true } }],
    [],
  );
}
