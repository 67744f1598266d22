// A snapshot of the leader replaces the metadata of a node that is far behind. The result is the image of the snapshot, and the delta
// tells subscribers what has changed.

import assert from 'node:assert/strict';
import test from 'node:test';
import { offset } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { Controller } from '../../../broker/core/controller/controller.ts';
import { emptyImage, imageRecords, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import { replaceImage } from '../../../broker/core/metadata/image-replacement.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { brokerOne, carryOut, contentOf, randomCommand, registration } from './images.ts';

/** Returns images from a random history, each later than the one before. */
function history(prng: Prng, count: number): MetadataImage[] {
  const controller = new Controller({ brokerId: brokerOne, staticConfigs: new Map() }, emptyImage);
  const log: MetadataRecord[] = [];
  const images = [emptyImage];
  carryOut(controller, log, registration(prng));
  for (let step = 0; step < count; step++) {
    images.push(controller.takeUpdate().image);
    carryOut(controller, log, randomCommand(prng, images.at(-1)!));
  }
  return [...images, controller.takeUpdate().image];
}

test('a snapshot replaces any earlier image', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const prng = new Prng(seed);
    const images = history(prng, 80);
    const after = images.at(-1)!;
    for (let round = 0; round < 10; round++) {
      const before = prng.pick(images);
      const at = offset(after.lastContainedOffset);
      const delta = replaceImage(before, [...imageRecords(after)], at);
      const deleted = [...before.topics.visibleById.entries()].filter(
        ([id]) => !after.topics.visibleById.has(id),
      );
      assert.deepEqual(
        [...delta.topics.deleted.keys()].sort(),
        deleted.map(([id]) => id).sort(),
        `seed ${seed}`,
      );
      assert.deepEqual(contentOf(delta.toImage()), contentOf(after), `seed ${seed}`);
    }
  }
});
