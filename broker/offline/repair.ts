// `caudal repair` on the adaptors of common/os. Without `execute`, it only prints the plan.

import { resolve } from 'node:path';

import { brokerId } from '../../common/base/brand.ts';
import { silentLogger } from '../../common/port/logger.ts';
import { unlimitedBudget } from '../../common/port/turn-budget.ts';
import { readQuorum } from '../host/raft/quorum-recovery.ts';
import { openLogDir, storedNodeId } from '../log/files/log-dir.ts';
import { finishRepair } from '../log/recovery/staged-repair.ts';
import { lockDirectory } from '../os/directory-lock.ts';
import { errnoOf } from '../os/disk-errors.ts';
import { portsFor } from '../process/adaptors.ts';
import { reportStartError } from '../process/start-error.ts';
import { planPartitionRepair } from '../repair/partition-repair.ts';
import { refusal, type RepairContext, type RepairPlan } from '../repair/repair.ts';
import { planStrayRepair } from '../repair/stray-repair.ts';
import { planWalRepair } from '../repair/wal-repair.ts';

export interface RepairArguments {
  readonly subject: 'partition' | 'write-ahead-log' | 'strays' | 'lock';
  readonly names: readonly string[];
  readonly dataDir: string;
  readonly from?: string;
  readonly execute: boolean;
}

const planLockRepair = (directory: string): RepairPlan => ({
  lines: [
    `The lock that was copied into ${directory} is to be removed. Make sure that no broker uses this copy.`,
  ],
  async execute() {
    try {
      const lock = lockDirectory(directory, { isCopy: true });
      if (lock === undefined)
        throw refusal(`log directory ${directory} is in use, or has no kernel lock to disprove it`);
      lock.release();
    } catch (error) {
      if (errnoOf(error) === undefined) throw error;
      throw refusal(`log directory ${directory} cannot be used: ${(error as Error).message}`);
    }
  },
});

async function planOf(
  context: RepairContext,
  { subject, names, from }: RepairArguments,
): Promise<RepairPlan> {
  if (subject === 'strays') return planStrayRepair(context, names);
  if (subject === 'write-ahead-log') return planWalRepair(context);
  return planPartitionRepair(context, names[0]!, from === undefined ? undefined : resolve(from));
}

async function follow({ lines, execute }: RepairPlan, isWanted: boolean): Promise<void> {
  process.stdout.write(`${lines.join('\n')}\n`);
  if (execute === undefined) return;
  if (isWanted) await execute();
  process.stdout.write(
    isWanted ? 'Done. You can start the broker.\n' : 'Nothing was changed. Add --execute to do this.\n',
  );
}

export async function runRepair(given: RepairArguments): Promise<void> {
  const ports = portsFor(silentLogger);
  const { disk, random } = ports;
  const directory = resolve(given.dataDir);
  try {
    const nodeId = storedNodeId(disk, directory);
    if (nodeId === undefined) throw refusal(`${given.dataDir} has no data of a broker`);
    if (given.subject === 'lock') return await follow(planLockRepair(directory), given.execute);
    const request = {
      path: directory,
      nodeId: brokerId(nodeId),
      clusterId: undefined,
      newUuid: () => random.uuid(),
    };
    const { lock } = await openLogDir(disk, request);
    try {
      const { image } = readQuorum({ ...ports, logDirectory: directory });
      const context = { ...ports, directory, nodeId, image, budget: unlimitedBudget };
      await finishRepair(context);
      await follow(await planOf(context, given), given.execute);
    } finally {
      lock.release();
    }
  } catch (error) {
    reportStartError(error);
  }
}
