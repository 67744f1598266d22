/** The restore point that is being written, and the topics that are being restored. */
import type { JSX } from 'preact';

import { figuresText, progressTitle } from '../../../../common/admin-api/backup-progress.ts';
import type { BackupWork } from '../../../api/overview.ts';
import { Card, Progress } from '../../ui/layout.tsx';
import { type Column, Table } from '../../ui/table.tsx';

const columns: readonly Column<BackupWork>[] = [
  { id: 'work', title: 'Work', cell: progressTitle },
  {
    id: 'progress',
    title: 'Progress',
    cell: (work) => (
      <div class="gauge">
        <Progress value={Number(work.done) / Math.max(1, Number(work.total))} label={progressTitle(work)} />
        <span>{figuresText({ ...work, done: Number(work.done), total: Number(work.total) })}</span>
      </div>
    ),
  },
];

export const BackupsCard = ({ works }: { works: readonly BackupWork[] }): JSX.Element => (
  <Card title="Backups and restores in progress" flush>
    <Table label="Backups and restores" id="backups" rows={works} columns={columns} rowKey={progressTitle} />
  </Card>
);
