// Tests the topic patterns of groups: they follow the metadata, match internal topics too, and cache their results.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { TopicId } from '../../../common/base/brand.ts';
import { emptyImage, type MetadataImage } from '../../core/metadata/image.ts';
import { topicsWith } from '../../core/metadata/topics.ts';
import { MetadataCatalog } from './metadata-catalog.ts';

const idOf = (name: string): TopicId => name.padEnd(22, 'A').slice(0, 22) as TopicId;

function imageOf(...names: readonly string[]): MetadataImage {
  let { topics } = emptyImage;
  for (const name of names) topics = topicsWith(topics, { name, id: idOf(name), partitions: [] });
  return { ...emptyImage, topics };
}

test('a pattern matches whole topic names, also internal ones, and follows the metadata', () => {
  let image = imageOf('a1', 'a2', 'b1', '__consumer_offsets');
  const catalog = new MetadataCatalog(() => image);
  assert.deepEqual(catalog.matching('a.*'), ['a1', 'a2']);
  assert.deepEqual(catalog.matching('.*'), ['__consumer_offsets', 'a1', 'a2', 'b1']);
  assert.deepEqual(catalog.matching('a'), []);
  const before = catalog.version;
  assert.equal(catalog.matching('a.*'), catalog.matching('a.*'), 'the result is cached');
  image = imageOf('a2', 'a3');
  assert.notEqual(catalog.version, before);
  assert.deepEqual(catalog.matching('a.*'), ['a2', 'a3']);
  assert.deepEqual(catalog.visibleByName('a3'), {
    name: 'a3',
    topicId: idOf('a3'),
    partitionCount: 0,
    partitions: [],
  });
  assert.equal(catalog.visibleById(idOf('a1')), undefined);
});

test('returns an error message for an invalid pattern, and for one that takes too long', () => {
  const names = Array.from({ length: 2_000 }, (_, at) => `${'a'.repeat(200)}${at}`);
  const catalog = new MetadataCatalog(() => imageOf(...names));
  assert.match(String(catalog.matching('(')), /missing closing/);
  assert.match(String(catalog.matching('(a?){900}a*b')), /too long/);
});
