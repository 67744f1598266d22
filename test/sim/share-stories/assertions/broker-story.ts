/** A story that reaches the assertions of the group coordinator and the partition leader. It checks nothing itself. */
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { type ShareLink, ShareSide } from '../../../support/groups/share-side.ts';
import { groupId, QueueFixture, topic } from '../queue-fixture.ts';

/** Two members fetch. Then the group gets a member, a deletion of its offsets that it must refuse, and two resets at once. */
export const brokerStory = (): Promise<void> =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(3);
    for (const memberId of ['ada', 'bob']) {
      const member = await fixture.member(memberId);
      await member.fetch({ maxWaitMs: 500 });
    }
    const link: ShareLink = {
      ask: (api, versionMax, request) =>
        atCoordinator(fixture.three.client.cluster, groupId, ({ connection }) =>
          connection.request(api, request, { versionMax }),
        ),
      nameOf: () => topic,
      sleep: (ms) => fixture.sleep(ms),
    };
    const group = new ShareSide(link, groupId);
    await group.join('ada', [topic]);
    await group.untilAssigned('ada', 1);
    await group.deleteOffsets(topic);
    await group.leave('ada');
    const coordinator = fixture.three.broker(fixture.leaderId('__consumer_offsets'));
    const reset = (): Promise<unknown> =>
      coordinator.control.reset(groupId, { to: 'earliest', dryRun: false });
    await Promise.all([reset(), reset()]);
  });
