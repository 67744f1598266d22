/** Restores one topic into the running cluster: beside the original, or in its place after a deletion. The result is compared with the ledger. */
import {
  isRunning,
  topicRestoresIn,
} from '../../../../broker/core/metadata/feature-records/topic-restores.ts';
import { type RestoredTopic, restoreTopic } from '../../../../client/admin/topic-restore.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { Violation } from '../../../support/violation.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { RestoredCut } from '../model/restored-cut.ts';
import { isSameRecord, isShown } from '../model/written-records.ts';
import { attempted, insist, type Fixture } from '../fixture.ts';
import { type Action, type Desk, withChangedHistory } from './desk.ts';
import { takePointAmidCommits, untilPointExists } from './restores.ts';
import { deleteTopic, tidyUp } from './topic-lives.ts';

/** Each restored record was committed at its offset, and an aborted one stays invisible. */
function checkOrigin(source: PartitionHistory, copy: PartitionHistory, endOffset: number): void {
  for (const record of copy.records.slice(0, endOffset).filter(({ batch }) => !batch.isControl)) {
    const original = source.written
      .allAt(record.offset)
      .find((one) => one.committedAtMs !== undefined && isSameRecord(one, record));
    if (original === undefined)
      throw new Violation(`the restored ${copy.name} has another record at offset ${record.offset}`);
    if (!isShown(record, copy.records) || source.wasShown(original)) continue;
    if (original.lostAtMs === 0 && !source.mayHaveLostMarker(original))
      throw new Violation(
        `the restored ${copy.name} shows offset ${record.offset}, whose transaction was not committed`,
      );
  }
}

function checkRestored({ ledger }: Fixture, restored: RestoredTopic): void {
  for (const { partition, startOffset, endOffset, timeMs } of restored.partitions) {
    const source = ledger.of(restored.sourceTopicId as TopicId, partition);
    const copy = ledger.of(restored.topicId as TopicId, partition);
    checkOrigin(source, copy, endOffset);
    // The result names a partition that the point could not save.
    if (timeMs < restored.timeMs) continue;
    const promised = ledger.promised(restored.timeMs, source);
    // The result names the start, which is later if the bucket lacks records.
    const isIncomplete = source.wasUncopied || promised.some((one) => ledger.wasHarmed(source, one));
    const lost = promised
      .slice(isIncomplete ? startOffset : 0)
      .filter(
        (record) =>
          !record.isReleased && !record.isLost && isShown(record, promised) && !source.isRemovable(record),
      )
      .find((record) => !isSameRecord(copy.records[record.offset], record));
    if (lost !== undefined)
      throw new Violation(`the restored ${copy.name} lacks offset ${lost.offset} of its point`);
  }
}

async function restore({ fixture, cluster }: Desk, topic: string, name: string): Promise<void> {
  fixture.note(`restores the topic ${topic} as ${name}`);
  const restored = await attempted(restoreTopic(cluster, { topic, as: name, allowsMissing: true }));
  // The cluster goes on with a restore whose client has given up.
  await insist(fixture, 'see the end of the restore', async () => {
    await fixture.untilAgreed();
    return !fixture.brokers.some(({ metadata }) => topicRestoresIn(metadata.image()).some(isRunning));
  });
  const id = fixture.topicNamed(name)?.id;
  if (id === undefined) return;
  fixture.ledger.purgedTopics.delete(id);
  for (const history of fixture.ledger.partitionsOf(id)) {
    history.hasChanged = true;
    history.excuses.grant('restored topic', { from: 0, end: history.written.end });
  }
  if (restored === undefined) return;
  checkRestored(fixture, restored);
  if (restored.isCut)
    fixture.count(
      'transaction before the restore of a topic',
      new RestoredCut(fixture.ledger).checkTopic(restored),
    );
  fixture.count('restore of a topic');
}

export const restoreOneTopic: Action = (desk) =>
  withChangedHistory(desk, async () => {
    const { fixture } = desk;
    const topic = fixture.prng.pick(fixture.topicNames);
    await untilPointExists(desk);
    if (fixture.setup.features.has('transactions')) await takePointAmidCommits(desk);
    if (fixture.prng.chance(0.5)) {
      await deleteTopic(desk, topic);
      await fixture.world.sleep(fixture.prng.below(4_000));
      await restore(desk, topic, topic);
    } else {
      await restore(desk, topic, 'copy');
      await deleteTopic(desk, 'copy');
    }
    await tidyUp(desk);
  });
