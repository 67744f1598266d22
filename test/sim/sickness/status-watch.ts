/** Asks for the status as `caudal cluster status` does, each time through another broker, and compares it with the truth. */
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import type { BrokerProblem } from '../../../common/admin-api/broker-problem.ts';
import { seconds } from './checks.ts';
import type { Course, Culprit } from './course.ts';
import type { SickCluster } from './sick-cluster.ts';
import type { TimedWriter } from './timed-writer.ts';

interface Sample {
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly through: number;
  readonly blames: readonly BrokerProblem[];
  readonly fenced: readonly number[];
  readonly isGreen: boolean;
}

const causes: Readonly<Record<Culprit['part'], RegExp>> = {
  disk: /disk/,
  network: /reach|link/,
  clock: /clock/,
  person: /manual/,
};
/** A finding needs this time to reach each broker. */
const spreadMs = 2_000;
/** A write that has waited for so long does not work. */
const stuckMs = 7_000;

/** A bad link has two ends, and the message names the second. */
function fits({ broker, cause, message }: BrokerProblem, { ids, part }: Culprit): boolean {
  const ends = cause === 'bad-link' ? (message.match(/\d+/g) ?? []).map(Number) : [];
  return causes[part].test(cause) && [broker, ...ends].some((id) => ids.includes(id));
}

export class StatusWatch {
  pauseMs = 2_000;
  readonly #cluster: SickCluster;
  readonly #samples: Sample[] = [];

  constructor(cluster: SickCluster) {
    this.#cluster = cluster;
    cluster.world.watch(this.#run());
  }

  isGreenSince(sinceMs: number): boolean {
    const last = this.#samples.at(-1);
    return last !== undefined && last.askedMs >= sinceMs && last.isGreen;
  }

  /** The first untrue status. */
  problems(course: Course, writers: readonly TimedWriter[]): string[] {
    for (const sample of this.#samples) {
      const problem = this.#problemOf(sample, course, writers);
      if (problem !== undefined)
        return [`at ${seconds(sample.askedMs)}, the status from broker ${sample.through} ${problem}`];
    }
    const unanswered = course.normal.filter(
      ({ fromMs, toMs }) =>
        toMs - fromMs > 10_000 && !this.#samples.some(({ askedMs }) => askedMs > fromMs && askedMs < toMs),
    );
    return unanswered.map(({ fromMs }) => `no broker gives a status after ${seconds(fromMs)}`);
  }

  #problemOf(
    sample: Sample,
    { culprits, normal }: Course,
    writers: readonly TimedWriter[],
  ): string | undefined {
    const { askedMs, answeredMs, blames, fenced, isGreen } = sample;
    const wrong = blames.find((blame) => !culprits.some((culprit) => fits(blame, culprit)));
    if (wrong !== undefined) return `blames broker ${wrong.broker} for ${wrong.cause}`;
    const isStuck = ({ writes }: TimedWriter): boolean =>
      writes.some(
        ({ sentMs, acknowledgedMs }) => sentMs < askedMs - stuckMs && acknowledgedMs > answeredMs + spreadMs,
      );
    if (isGreen && writers.some(isStuck)) return 'is green while writes wait';
    const [sick] = culprits;
    if (
      sick === undefined ||
      !normal.some(({ fromMs, toMs }) => askedMs > fromMs + spreadMs && answeredMs < toMs)
    )
      return undefined;
    const isNamed = blames.some((blame) => fits(blame, sick)) || fenced.some((id) => sick.ids.includes(id));
    // A link that no replica needs at present may stay unnoticed.
    return isNamed || (isGreen && sick.part === 'network') ? undefined : 'does not name the sick broker';
  }

  async #run(): Promise<never> {
    const { world, ids } = this.#cluster;
    for (let turn = world.prng.below(ids.length); ; turn++) {
      world.watch(this.#ask(ids[turn % ids.length]!));
      await world.sleep(this.pauseMs);
    }
  }

  async #ask(through: number): Promise<void> {
    const cluster = this.#cluster;
    const askedMs = cluster.nowMs;
    const client = cluster.newImpatientClient([through]);
    try {
      const status = await clusterStatus(client);
      const blames = status.brokerProblems ?? [];
      const fenced = status.brokers.filter(({ isFenced }) => isFenced).map(({ id }) => id);
      const isGreen =
        blames.length + fenced.length + status.weakPartitions.length === 0 && status.quorum !== undefined;
      this.#samples.push({ askedMs, answeredMs: cluster.nowMs, through, blames, fenced, isGreen });
      const named = [
        ...blames.map(({ broker, cause }) => `${broker} ${cause}`),
        ...fenced.map((id) => `${id} fenced`),
      ];
      cluster.note(`  status from ${through}: ${isGreen ? 'green' : 'not green'} ${named.join(', ')}`);
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      cluster.note(`  status from ${through}: ${error.message}`);
    } finally {
      client.close();
    }
  }
}
