// The topics of the latest metadata, for groups. A topic pattern is compiled once, and its result for each topic name is cached. So
// a new topic costs one match per pattern. The least recently used patterns are evicted.

import type { CatalogTopic, TopicCatalog } from '../../core/group/topic-catalog.ts';
import { TopicPattern } from '../../core/group/pattern/topic-pattern.ts';
import { listedCount } from '../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { formerOwnersOf, storedTopic, type TopicImage } from '../../core/metadata/topics.ts';
import { undeleteVersion } from '../../core/metadata/features.ts';
import type { LossAges } from './losses/loss-ages.ts';
import type { UnnotedElections } from './losses/unnoted-elections.ts';

type TopicsImage = MetadataImage['topics'];

interface KnownPattern {
  readonly pattern: TopicPattern;
  readonly verdicts: Map<string, boolean>;
  /** The topics for which `names` was computed. `names` is an error message if the match failed. */
  topics: TopicsImage | undefined;
  names: readonly string[] | string;
}

/** Maximum number of cached patterns. Each has a cached result for every topic. */
const patternsMax = 200;
/** Maximum number of steps to match a pattern with all new topic names. They block the event loop for at most about 0.3 s. */
const resolutionSteps = 10_000_000;

export class MetadataCatalog implements TopicCatalog {
  readonly #image: () => MetadataImage;
  readonly #elections: UnnotedElections | undefined;
  readonly #ages: LossAges | undefined;
  /** In order of the last use, oldest first. */
  readonly #patterns = new Map<string, KnownPattern>();

  constructor(image: () => MetadataImage, elections?: UnnotedElections, ages?: LossAges) {
    this.#image = image;
    this.#elections = elections;
    this.#ages = ages;
  }

  get version(): unknown {
    return this.#image().topics;
  }

  visibleByName(name: string): CatalogTopic | undefined {
    return this.#catalogTopic(this.#image().topics.visibleByName.get(name));
  }

  visibleById(topicId: TopicId): CatalogTopic | undefined {
    return this.#catalogTopic(this.#image().topics.visibleById.get(topicId));
  }

  storedById(topicId: TopicId): CatalogTopic | undefined {
    return this.#catalogTopic(storedTopic(this.#image().topics, topicId));
  }

  renamedTo(topicId: TopicId): string | undefined {
    const { features, topics } = this.#image();
    const topic = features.has(undeleteVersion) ? storedTopic(topics, topicId) : undefined;
    return topic?.renames && topic.name;
  }

  formerOwner(name: string, atMs: number): TopicId | undefined {
    return formerOwnersOf(this.#image().topics, name).find(({ untilMs }) => untilMs >= atMs)?.topic.id;
  }

  lossAgeMs(topicId: TopicId, partition: number, leaderEpoch: number): number {
    return this.#ages?.observe(topicId, partition, leaderEpoch) ?? 0;
  }

  matching(text: string): readonly string[] | string {
    const known = this.#known(text);
    if (typeof known === 'string') return known;
    const { topics } = this.#image();
    if (known.topics === topics) return known.names;
    known.names = resolved(known, topics);
    known.topics = topics;
    return known.names;
  }

  #catalogTopic(topic: TopicImage | undefined): CatalogTopic | undefined {
    if (topic === undefined) return undefined;
    const partitions = this.#elections?.partitionsOf(topic) ?? topic.partitions;
    const listed = { topicId: topic.id, name: topic.name, partitionCount: listedCount(topic), partitions };
    const known = topic.mirror === undefined ? listed : { ...listed, mirror: topic.mirror };
    return topic.fold === undefined ? known : { ...known, history: topic.fold.history };
  }

  #known(text: string): KnownPattern | string {
    let known = this.#patterns.get(text);
    if (known === undefined) {
      const pattern = TopicPattern.compile(text);
      if (typeof pattern === 'string') return pattern;
      known = { pattern, verdicts: new Map(), topics: undefined, names: [] };
    } else {
      this.#patterns.delete(text);
    }
    this.#patterns.set(text, known);
    if (this.#patterns.size > patternsMax) {
      for (const [oldest] of this.#patterns) {
        this.#patterns.delete(oldest);
        break;
      }
    }
    return known;
  }
}

function resolved({ pattern, verdicts }: KnownPattern, topics: TopicsImage): readonly string[] | string {
  const names: string[] = [];
  const budget = { left: resolutionSteps };
  for (const [name] of topics.visibleByName.entries()) {
    let verdict = verdicts.get(name);
    if (verdict === undefined) {
      verdict = pattern.matches(name, budget);
      if (verdict === undefined) return 'matching the topic names takes too long';
      verdicts.set(name, verdict);
    }
    if (verdict) names.push(name);
  }
  if (verdicts.size > topics.visibleByName.size) {
    for (const name of verdicts.keys()) if (!topics.visibleByName.has(name)) verdicts.delete(name);
  }
  return names;
}
