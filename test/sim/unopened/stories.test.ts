/** Replicas that a start cannot open. `stories.ts` has the events. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { play, scenario } from '../scenario/scenario.ts';
import * as stories from './stories.ts';

scenario(
  'all replicas heal after a crash, if each has damage in another batch',
  stories.allReplicasAreDamaged,
);
scenario('a replica that is out of sync repairs the only one in sync', stories.onlyCopyIsOutOfSync);
scenario('a folder that cannot be opened repairs another one', stories.onlyCopyCannotBeOpened);
scenario('a start does not believe a damaged base offset or leader epoch', stories.headersAreDamaged);
scenario('a healed replica knows all its aborted transactions', stories.transactionsAreAborted);
scenario('a folder that was set aside repairs a replica that cannot be opened', stories.onlyCopyIsSetAside);
scenario('a folder that was set aside repairs an open log', stories.openLogNeedsSetAsideCopy);
scenario(
  'a start does not believe a damaged leader epoch in a log without a checkpoint',
  stories.newLogHasDamagedEpoch,
);
scenario('the last large runs heal, although their headers are destroyed', stories.largeRunsAreDestroyed);
scenario('a start does not believe a damaged leader epoch in a large run', stories.largeRunsHaveWrongEpochs);
scenario('a follower gets only its damaged batch again', stories.unneededReplicaIsNotCopied);
scenario('a batch of another leader epoch repairs nothing', stories.staleCopyHasAnotherHistory);
scenario(
  'a segment is written anew if the source has compacted the damaged batch',
  stories.sourceHasCompacted,
);
scenario(
  'a lowered base offset does not end the damaged range of a start',
  stories.loweredBatchFollowsDamage,
);
scenario('records that a repair has brought back are compacted again', stories.sourceHasNotCompacted);
scenario('a segment is written anew only if the disk has room', stories.diskHasNoRoomForRewrite);
scenario('a log that heals after its partition has moved is dropped', stories.partitionHasMovedAway);
scenario('a drain waits for an old copy that cannot be opened yet', stories.oldCopyCannotBeOpened);
scenario('a drain does not wait for a repair of records that are deleted', stories.oldCopyHasNoSource);
scenario('a log gets the settings that have changed during its repair', stories.settingChangesDuringRepair);
scenario('damage in deleted records needs no copy', stories.damagedRecordsAreDeleted);
scenario('damage that a late opening finds is repaired too', stories.openingFindsMoreDamage);

for (const story of [stories.crashInOverwrite, stories.crashInRewrite])
  test(`a repair goes on after a crash at its steps: ${story.name}`, async () => {
    let crashes = 0;
    for (let step = 0, hasCrashed = true; hasCrashed; step += isLongForm ? 0.5 : 5.5) {
      await play(
        1,
        async (actors) => void (hasCrashed = await story(actors, Math.floor(step), step % 1 > 0)),
      );
      crashes++;
    }
    assert.ok(crashes > 2);
  });
