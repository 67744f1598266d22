/** `caudal cluster status` */
import { sleep } from '../../common/port/timers.ts';
import { describeQuorumApi } from '../../common/protocol/generated/describe-quorum.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type ClusterStatus, clusterStatus } from '../../client/admin/cluster-status.ts';
import type { MirrorView } from '../../client/admin/mirrors.ts';
import { type KeptStatus, keptStatus, type KeptSummary } from '../../client/kept/kept-list.ts';
import { timeText } from '../commands/time.ts';
import { topicsText } from '../mirror/words.ts';
import { mirrorStatusLine, mirrorSummary, mirrorsToMention } from '../mirror/mentions.ts';
import { printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { statusText } from './status-text.ts';

/** The remaining time of a move comes from two measurements. */
const measuringMs = 1_000;

export async function statusCommand(
  cluster: Cluster,
  options: { readonly output: OutputForm },
): Promise<void> {
  let status = await clusterStatus(cluster);
  if (status.moves.length > 0) {
    await sleep(cluster.ports.timers, measuringMs);
    status = await clusterStatus(cluster, status);
  }
  const mirrors = await mirrorsToMention(cluster);
  process.stdout.write(await renderStatus(options.output, status, mirrors, await keptStatus(cluster)));
  if (status.quorum === undefined && (await cluster.any()).serves(describeQuorumApi))
    printMessage('the metadata quorum has no leader, so this is only the last state that the broker knows');
}

const keptStatusLine = ({ topics, expiresAtMs }: KeptSummary): string =>
  `Records have left the logs of ${topicsText(topics)}. The first are kept until ${timeText(expiresAtMs)}: see \`caudal kept list\`.\n`;

export const renderStatus = (
  form: OutputForm,
  status: ClusterStatus,
  mirrors: readonly MirrorView[],
  { kept, ownerProblem }: KeptStatus = {},
): Promise<string> =>
  render(form, {
    value: {
      ...status,
      moves: status.moves.map((move) => ({ ...move, first: undefined })),
      mirrors: mirrors.map(mirrorSummary),
      ...(kept && { kept }),
      ...(ownerProblem && { bucketProblem: ownerProblem }),
    },
    names: () => status.brokers.map(({ id }) => String(id)),
    text: () =>
      statusText(status) +
      (mirrors.length === 0 ? '' : `\n${mirrors.map(mirrorStatusLine).join('')}`) +
      (kept ? `\n${keptStatusLine(kept)}` : '') +
      (ownerProblem ? `\nUploads and restore points have stopped. ${ownerProblem}\n` : ''),
  });
