/** `caudal cluster status` */
import { type BackupProgress, backupProgressText } from '../../common/admin-api/backup-progress.ts';
import { printable } from '../../common/base/printable.ts';
import { sleep } from '../../common/port/timers.ts';
import type { DescribeBalanceResponse } from '../../common/protocol/generated/describe-balance.ts';
import { describeQuorumApi } from '../../common/protocol/generated/describe-quorum.ts';
import type { Cluster } from '../../client/cluster.ts';
import { balanceIfAny } from '../../client/admin/balance/optional-balance.ts';
import { type ClusterStatus, clusterStatus } from '../../client/admin/cluster-status.ts';
import type { MirrorView } from '../../client/admin/mirrors.ts';
import { scrubStatuses } from '../../client/admin/repair/scrub-statuses.ts';
import { backupProgress } from '../../client/admin/restore-points.ts';
import {
  type KeptStatus,
  keptStatus,
  type KeptSummary,
  type PointReach,
} from '../../client/kept/kept-list.ts';
import { timeText } from '../commands/time.ts';
import { topicsText } from '../mirror/words.ts';
import { mirrorStatusLine, mirrorSummary, mirrorsToMention } from '../mirror/mentions.ts';
import { printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { type AdminChoice, withStartProgress } from './starting-broker.ts';
import { statusText } from './status-text.ts';

/** The remaining time of a move comes from two measurements. */
const measuringMs = 1_000;

export async function statusCommand(
  cluster: Cluster,
  options: AdminChoice & { readonly output: OutputForm },
): Promise<void> {
  let status = await clusterStatus(cluster).catch(async (error: unknown) => {
    throw await withStartProgress(error, options);
  });
  if (status.moves.length > 0) {
    await sleep(cluster.ports.timers, measuringMs);
    status = await clusterStatus(cluster, status);
  }
  const mirrors = await mirrorsToMention(cluster);
  const running = runningIds(status);
  const [kept, scrubs, backups] = await Promise.all([
    keptStatus(cluster),
    scrubStatuses(cluster, running),
    backupProgress(cluster, running),
  ]);
  const extras = { ...kept, backups, balance: await balanceBeside(cluster, status) };
  process.stdout.write(await renderStatus(options.output, { ...status, scrubs }, mirrors, extras));
  if (await lacksController(cluster, status))
    printMessage('the metadata quorum has no leader, so this is only the last state that the broker knows');
}

export const runningIds = ({ brokers }: ClusterStatus): number[] =>
  brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id);

/** A single broker has no quorum, and needs none. */
const lacksController = async (cluster: Cluster, { quorum }: ClusterStatus): Promise<boolean> =>
  quorum === undefined && (await cluster.any()).serves(describeQuorumApi);

/** Only the active controller knows the load, so a cluster without one is not asked. */
export const balanceBeside = async (
  cluster: Cluster,
  status: ClusterStatus,
): Promise<DescribeBalanceResponse | undefined> =>
  (await lacksController(cluster, status)) ? undefined : balanceIfAny(cluster, { busiestMax: 5 });

interface StatusExtras extends KeptStatus {
  readonly balance?: DescribeBalanceResponse | undefined;
  readonly backups?: readonly BackupProgress[];
}

const ofProtocol = {
  throttleTimeMs: undefined,
  errorCode: undefined,
  errorMessage: undefined,
  partitions: undefined,
};

const keptStatusLine = ({ topics, expiresAtMs }: KeptSummary): string =>
  `Records have left the logs of ${topicsText(topics)}. The first are kept until ${timeText(expiresAtMs)}: see \`caudal kept list\`.\n`;

const pointsStatusLine = ({ oldestMs, newestMs }: PointReach): string =>
  `Restore points reach back to ${timeText(oldestMs)}. The newest is of ${timeText(newestMs)}.\n`;

const backupLine = (progress: BackupProgress): string => `${printable(backupProgressText(progress))}.\n`;

export const renderStatus = (
  form: OutputForm,
  status: ClusterStatus,
  mirrors: readonly MirrorView[],
  { kept, ownerProblem, restorePoints, lacksPoint, balance, backups = [] }: StatusExtras = {},
): Promise<string> =>
  render(form, {
    value: {
      ...status,
      moves: status.moves.map((move) => ({ ...move, first: undefined })),
      mirrors: mirrors.map(mirrorSummary),
      ...(balance && { balance: { ...balance, ...ofProtocol } }),
      ...(kept && { kept }),
      ...(restorePoints && { restorePoints }),
      ...(backups.length > 0 && { backupProgress: backups }),
      ...(ownerProblem && { bucketProblem: ownerProblem }),
    },
    names: () => status.brokers.map(({ id }) => String(id)),
    text: () =>
      statusText(status, balance, form === 'wide') +
      (mirrors.length === 0 ? '' : `\n${mirrors.map(mirrorStatusLine).join('')}`) +
      (restorePoints ? `\n${pointsStatusLine(restorePoints)}` : '') +
      (backups.length === 0 ? '' : `\n${backups.map(backupLine).join('')}`) +
      (lacksPoint && backups.length === 0
        ? '\nThe cluster has no restore point yet. `caudal check bucket` shows if its bucket works.\n'
        : '') +
      (kept ? `\n${keptStatusLine(kept)}` : '') +
      (ownerProblem ? `\nUploads and restore points have stopped. ${ownerProblem}\n` : ''),
  });
