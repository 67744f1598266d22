/** Reads the newest records and old ones, from leaders and from followers, with both isolation levels. */
import { Violation } from '../../../support/violation.ts';
import { nameOf, type TopicPlace } from '../model/sent-records.ts';
import { SteppingClient } from './client-scene.ts';
import { boundOf, fetchOnce } from './offset-reads.ts';

export class RoamingReader extends SteppingClient {
  protected readonly quietMsMax = 600;
  /** The highest end that this client has seen at a leader. */
  readonly #ends = new Map<TopicPlace, number>();

  protected async step(): Promise<boolean> {
    const { prng, scene, client } = this;
    const place = prng.pick([...scene.orders, scene.ledger]);
    if (prng.chance(0.2)) return this.#checkEnd(place);
    const { start, records } = scene.history.of(place);
    const end = Math.max(start, records.length);
    const order = {
      place,
      offset: prng.chance(0.4) ? end : prng.between(start, end),
      readsCommitted: prng.chance(0.6),
      maxBytes: prng.pick([1, 2_000, 100_000]),
      maxWaitMs: prng.pick([0, 30]),
    };
    if (prng.chance(0.3)) {
      const { replicaNodes } = await client.leaderOf(place);
      await fetchOnce(scene.history, await client.broker(prng.pick(replicaNodes)), order);
      return false;
    }
    await client.atLeader(place, (connection, { leaderEpoch }) =>
      fetchOnce(scene.history, connection, { ...order, leaderEpoch }),
    );
    return true;
  }

  async #checkEnd(place: TopicPlace): Promise<boolean> {
    const before = this.#ends.get(place) ?? 0;
    const end = await boundOf(this.scene.history, this.client, place, 'end');
    if (end < before)
      throw new Violation(`the end of ${nameOf(place)} has gone back from ${before} to ${end}`);
    this.#ends.set(place, end);
    return true;
  }
}
