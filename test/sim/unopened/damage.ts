/** Damages batches in the first segment of a broker that is down. */
import { segmentName } from '../../../broker/log/segment/segment.ts';
import { batchBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';

export const folder: string = `/data/${orders}-0`;

export type Harm = (batch: Uint8Array) => void;
export const flipAt =
  (position: number): Harm =>
  (batch) =>
    void (batch[position < 0 ? batch.length + position : position]! ^= 0x10);
export const lowerEpoch: Harm = (batch) => void batch.fill(0, 12, 16);
export const zerosFrom =
  (position: number): Harm =>
  (batch) =>
    void batch.fill(0, position);
export const harms: readonly Harm[] = [flipAt(-2), flipAt(6), flipAt(11), flipAt(18), zerosFrom(0)];

/** Damages the batch with the offset `held` on the device of a broker that is down. The result undoes that. */
export async function damage(
  cluster: ScriptedCluster,
  id: number,
  held: number,
  harm: Harm = harms[0]!,
): Promise<() => Promise<void>> {
  const path = `${folder}/${segmentName(0)}.log`;
  const bytes = cluster.machine(id).disk.readFile(path).slice();
  let at = 0;
  while (batchLastOffset(bytes, at) < held) at += batchBytes(bytes, at);
  const write = async (batch: Uint8Array): Promise<void> => {
    const file = cluster.machine(id).disk.open(path, 'write');
    file.writeSync([batch], at);
    await file.sync();
    file.close();
  };
  const intact = bytes.subarray(at, at + batchBytes(bytes, at));
  const harmed = intact.slice();
  harm(harmed);
  await write(harmed);
  return () => write(intact);
}
