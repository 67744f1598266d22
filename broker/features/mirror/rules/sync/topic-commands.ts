// Finds the mirrored topics whose layout needs a command to the controller, and packs topics into commands. So a pass without a difference
// proposes nothing.
//
// See `docs/internals/mirror.md#folds-and-order-barriers-of-the-source`.

import { partitionsPerRequestMax } from '../../../../core/config/new-partitions.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MirrorReports, TopicOfMirror } from '../control/mirror-reports.ts';
import { needsBarrier } from '../controller/sync/followed-layout.ts';
import { type LayoutPlan, needsProgress, planLayout } from './layout-plan.ts';
import type { SourceTopic } from './source-topic.ts';
import { followsSource } from './topic-plan.ts';

const topicsPerCommand = 100;

/** Splits topics into groups whose records fit into one batch of the metadata log. */
export function* commandsOf(topics: readonly SourceTopic[]): Generator<readonly SourceTopic[]> {
  let group: SourceTopic[] = [];
  let partitions = 0;
  for (const topic of topics) {
    const isFull =
      group.length >= topicsPerCommand || partitions + topic.leaderEpochs.length > partitionsPerRequestMax;
    if (isFull && group.length > 0) {
      yield group;
      group = [];
      partitions = 0;
    }
    group.push(topic);
    partitions += topic.leaderEpochs.length;
  }
  if (group.length > 0) yield group;
}

/** Each call compares with the present metadata. A topic that no longer follows its source, or has lost its layout, needs nothing. */
export class LayoutComparison {
  readonly #image: () => MetadataImage;
  readonly #mirror: string;

  constructor(image: () => MetadataImage, mirror: string) {
    this.#image = image;
    this.#mirror = mirror;
  }

  localOf({ name }: SourceTopic): TopicOfMirror | undefined {
    const topic = this.#image().topics.visibleByName.get(name);
    const follows = topic !== undefined && followsSource(topic, this.#mirror) && !topic.mirror!.layout.isLost;
    return follows ? (topic as TopicOfMirror) : undefined;
  }

  /** True if the plan depends on how far the copy is. `planOf` then needs `sourceEnds`, and the reports of the leaders. */
  needsProgress(source: SourceTopic): boolean {
    const local = this.localOf(source);
    return local !== undefined && needsProgress(local, source);
  }

  planOf(source: SourceTopic, reports: MirrorReports, sourceEnds?: readonly number[]): LayoutPlan['kind'] {
    const local = this.localOf(source);
    if (local === undefined) return 'same';
    const progress = { reports: sourceEnds ? reports.of(local) : [], sourceEnds: sourceEnds ?? [] };
    const { kind } = planLayout(local, source, progress);
    return kind === 'same' && needsBarrier(local, local, source) ? 'change' : kind;
  }
}
