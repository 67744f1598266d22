/** A mirror with more topics than one command creates, and than one pass reads the settings of. */
import assert from 'node:assert/strict';
import { createTopicsApi } from '../../../../common/protocol/generated/create-topics.ts';
import { mirrorStory } from '../two-clusters.ts';
import { alter, createMirror, setOnTopic, settingsOf, topicNames, topicOf } from './steps.ts';
import { describeMirror } from '../../../../client/admin/mirrors.ts';
import { createTopicsOf } from '../../../support/wire/requests.ts';

const names = Array.from({ length: 1_050 }, (_, index) => `topic-${String(index).padStart(4, '0')}`);

mirrorStory(
  'a mirror follows the settings of over 1,000 topics, and promotes them in one decision',
  async (clusters) => {
    const { source, target } = clusters;
    await source.cluster.askAdmin(createTopicsApi, createTopicsOf(names, { timeoutMs: 30_000 }));
    await createMirror(clusters, { 'caudal.sync.interval.ms': '1000' });
    await target.eventually('the mirror has all topics', () => topicNames(target).length === names.length);
    const changed = [names[0]!, names.at(-1)!];
    for (const name of changed) await setOnTopic(source, name, { 'segment.ms': '60000' });
    await target.eventually('the first and the last topic have the new setting', () =>
      changed.every((name) => settingsOf(target, name)['segment.ms'] === '60000'),
    );
    await target.eventually('nothing blocks the promotion', async () =>
      (await describeMirror(target.cluster, 'old')).topics.every(({ blockers }) => blockers.length === 0),
    );

    const phasesIn = ({ topics: { visibleByName } }: typeof target.image): Set<string | undefined> =>
      new Set(names.map((name) => visibleByName.get(name)?.mirror?.phase));
    const whileHeld = target.history(1, (image) =>
      phasesIn(image).has('holding') ? [...phasesIn(image)].join() : 'none',
    );
    await alter(clusters, { action: 'promote' });
    await target.eventually(
      'all topics are promoted',
      () => names.every((name) => topicOf(target, name)!.mirror!.phase === 'promoted'),
      2_000,
    );
    assert.deepEqual(new Set(whileHeld), new Set(['none', 'holding']), 'all topics are held together');
  },
);
