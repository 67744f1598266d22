/**
 * Stories about two clusters of whole brokers in one simulated world: the source cluster at 10.0.1.x, and the target cluster at 10.0.2.x.
 * At the start of a story, all brokers serve and vote. Broker 1 is the active controller of each cluster. No mirror exists yet.
 * CAUDAL_SEED (1) selects the delays of disks and network. TEST_SCALE repeats each story with further seeds.
 */
import '../world/sim-mirror.ts';
import { test } from 'node:test';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { SimWorld } from '../world/sim-world.ts';
import { MirrorSide, type SideOptions } from './mirror-side.ts';
import { WatchedLink } from './watched-link.ts';

export interface TwoClustersOptions {
  readonly source?: SideOptions;
  readonly target?: SideOptions;
}

export class TwoClusters {
  readonly world: SimWorld;
  readonly source: MirrorSide;
  readonly target: MirrorSide;

  constructor(seed: number, { source = {}, target = {} }: TwoClustersOptions = {}) {
    this.world = new SimWorld(seed);
    this.source = new MirrorSide(this.world, '10.0.1', source);
    this.target = new MirrorSide(this.world, '10.0.2', target);
  }

  /** Call it before a mirror connects. The story then fails if the source cluster gets a request that could change it. */
  watchLink(): WatchedLink {
    return new WatchedLink(this.world, this.target.machines, this.source.machines);
  }

  /** Until `restoreLink`, nothing passes between the brokers of the two clusters. Clients still reach both. */
  cutLink(): void {
    for (const [from, to] of this.#links()) this.world.network.cut(from, to);
  }

  /** Until `restoreLink`, each message between the two clusters takes this much longer. */
  delayLink(delayMs: number): void {
    for (const [from, to] of this.#links()) this.world.network.delay(from, to, delayMs);
  }

  restoreLink(): void {
    for (const [from, to] of this.#links()) this.world.network.restore(from, to);
  }

  *#links(): Iterable<readonly [from: string, to: string]> {
    for (const { address: source } of this.source.machines)
      for (const { address: target } of this.target.machines) {
        yield [source, target];
        yield [target, source];
      }
  }
}

export type MirrorStory = (clusters: TwoClusters) => Promise<void>;

/** By title, the stories of the test files that a mutation test has loaded. Undefined outside of a mutation test. */
let loadedStories: Map<string, (seed: number) => Promise<void>> | undefined;

/** From now on, `mirrorStory` declares no tests. It adds its stories to the result. */
export function collectStories(): ReadonlyMap<string, (seed: number) => Promise<void>> {
  return (loadedStories ??= new Map());
}

/** Declares a test. Each cluster has one broker, unless `options` says otherwise. */
export function mirrorStory(title: string, story: MirrorStory, options?: TwoClustersOptions): void {
  if (loadedStories !== undefined)
    return void loadedStories.set(title, (seed) => playMirrorStory(seed, story, options));
  const first = seedOfRun(1);
  for (let seed = first; seed < first + seedCount(1); seed++)
    test(`${title} (seed ${seed})`, () => playMirrorStory(seed, story, options));
}

/** Runs a story outside of a test, as a mutation test does. */
export function playMirrorStory(
  seed: number,
  story: MirrorStory,
  options?: TwoClustersOptions,
): Promise<void> {
  const clusters = new TwoClusters(seed, options);
  return clusters.world.run(async () => {
    await Promise.all([clusters.source.startAll(), clusters.target.startAll()]);
    await story(clusters);
  });
}
