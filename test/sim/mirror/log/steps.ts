/** The steps that the stories about the log of a mirrored topic share. */
import type { ProducerEntry } from '../../../../broker/core/partition/producer-state.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { offsetOrError } from '../../../support/wire/responses.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import type { TwoClusters } from '../two-clusters.ts';

const name = 'old';

export async function startCopy(
  clusters: TwoClusters,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const configs = { 'bootstrap.servers': clusters.source.bootstrapServers, ...settings };
  await alterMirror(clusters.target.cluster, { name, action: 'create', configs });
  await untilCopied(clusters);
}

export const untilCopied = ({ source, target }: TwoClusters): Promise<void> =>
  target.eventually(
    'the mirror has all records',
    () => target.leader()?.highWatermark === source.leader()!.highWatermark,
  );

/** Resolves with the `resetOffset` of the first partition, when all brokers know it. */
export async function failOver({ target }: TwoClusters): Promise<number> {
  await alterMirror(target.cluster, { name, action: 'stop' });
  const mirrorOn = (id: number) => target.broker(id).replicas.visibleTopicByName(orders)?.image.mirror;
  const ids = [...target.brokers.keys()];
  await target.eventually('the topic is stopped', () => ids.every((id) => mirrorOn(id)?.phase === 'stopped'));
  return mirrorOn(ids[0]!)!.partitions[0]!.resetOffset;
}

export async function resumeMirror({ target }: TwoClusters): Promise<void> {
  await target.cluster.retry(() => alterMirror(target.cluster, { name, action: 'resume' }));
}

export async function deleteMirror({ target }: TwoClusters): Promise<void> {
  await alterMirror(target.cluster, { name, action: 'delete' });
  await target.eventually(
    'the mirror is gone',
    () => target.leader()?.leader?.topicImage.mirror === undefined,
  );
}

/** Writes one record of an idempotent producer to the leader. Returns its offset, or the name of the error. */
export async function writeAs(
  side: MirrorSide,
  producerId: number,
  baseSequence: number,
  key = 'key',
): Promise<number | string> {
  const one = record('value', { key: Buffer.from(key), timestamp: Math.floor(side.machine(1).clock.wall()) });
  const records = batchOf([one], { producerId, producerEpoch: 0, baseSequence });
  return offsetOrError(await side.raw.at(side.partition().leader).produce(orders, records, { version: 12 }));
}

/** The producers of a replica, each as `id@offset of its last batch`. */
export function producersOn(side: MirrorSide, id: number): string[] {
  const text = ({ producerId, batches }: ProducerEntry): string =>
    `${producerId}@${batches.at(-1)?.lastOffset}`;
  return Array.from(side.log(id).producers.entries(), text).sort();
}
