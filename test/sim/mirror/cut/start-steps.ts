/** The steps of stories that move the start of a log: restores and deletions. */
import { deleteRecords } from '../../../../client/admin/repair/record-deletion.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';

export async function restore(side: MirrorSide): Promise<void> {
  const ids = [...side.brokers.keys()];
  side.erase(...ids);
  await Promise.all(ids.map((id) => side.startWith(id, [restoring])));
  await side.eventually('the restored cluster leads', () => side.leader() !== undefined);
}

export async function saveAndRestore(side: MirrorSide): Promise<void> {
  await takeRestorePoint(side.cluster);
  await restore(side);
}

export async function deleteBefore({ cluster }: MirrorSide, offset: number): Promise<void> {
  const route = await cluster.retry(() => cluster.route(orders));
  await deleteRecords(cluster, route, { partition: 0, first: 0, last: offset - 1 });
}
