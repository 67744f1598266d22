/** Asks the brokers for the progress of restore points and restores. A broker may hang, so a caller gets the last answer after a short wait. */
import { backupProgress } from '../../../client/admin/restore-points.ts';
import type { BackupWork } from '../../api/overview.ts';
import type { Identity } from '../identity/identity.ts';
import { LastAnswer } from '../sampler/last-answer.ts';
import { samplerOf } from '../sampler/sampler.ts';

const createAnswer = (identity: Identity): LastAnswer<BackupWork[] | undefined> =>
  new LastAnswer(async () => {
    const { brokers, silent } = await samplerOf(identity).snapshot();
    const answering = brokers
      .map(({ id }) => id)
      .filter((id) => !silent.some(({ brokerId }) => brokerId === id));
    const works = await backupProgress(identity.cluster, answering);
    if (works.length === 0) return undefined;
    return works.map((one) => ({ ...one, done: String(one.done), total: String(one.total) }));
  });

export const backupWorks = (identity: Identity): Promise<BackupWork[] | undefined> =>
  identity.state(createAnswer).get();
