/** Sends DeleteRecords for offsets that clients have seen, also inside of batches and transactions. */
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { deleteRecordsApi } from '../../../../common/protocol/generated/delete-records.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../../common/protocol/generated/metadata.ts';
import { nameOf } from '../model/sent-records.ts';
import { SteppingClient } from './client-scene.ts';
import { boundOf } from './offset-reads.ts';
import { throwIfFailed } from './routed-client.ts';

export class RecordDeleter extends SteppingClient {
  protected readonly quietMsMax = 3_000;

  protected async step(): Promise<boolean> {
    const { prng, scene, client } = this;
    const place = prng.pick(scene.orders);
    const seen = scene.history.of(place);
    // The next deletion would hide that the last one was undone.
    await boundOf(scene.history, client, place, 'start');
    const end = Math.max(seen.start, seen.records.length);
    const offset = prng.chance(0.15) ? end : prng.between(seen.start, Math.ceil((seen.start + end) / 2));
    const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition, offset }] }];
    return client.atLeader(place, async (connection) => {
      seen.deletions.push({ offset, sentAtMs: scene.world.timers.nowMs });
      const response = await connection.request(deleteRecordsApi, { topics, timeoutMs: 2_000 });
      const answer = response.topics[0]!.partitions[0]!;
      // A new leader does not know its high watermark yet, and a replaced one has an old one.
      if (answer.errorCode === errorCode.OFFSET_OUT_OF_RANGE) return false;
      throwIfFailed(answer.errorCode, nameOf(place));
      scene.history.sawStart(place, answer.lowWatermark);
      seen.confirmedStart = Math.max(seen.confirmedStart, offset);
      // The response has no leader epoch, and the one that this client knows may be old.
      const request = metadataRequest({ topics: [metadataRequestTopic({ name: place.topic })] });
      const { partitions } = (await connection.request(metadataApi, request)).topics[0]!;
      const { leaderEpoch } = partitions.find((one) => one.partitionIndex === place.partition)!;
      seen.confirmations.push({ start: offset, leaderEpoch });
      return true;
    });
  }
}
