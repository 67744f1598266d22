// The tagged field with which Fetch tells a mirror the fold and the order barrier of a topic (`common/protocol/mirror/copy-fetch.ts`).

import { barrierStateOf } from '../../../../common/base/order-barrier.ts';
import { foldStampOf, layoutField } from '../../../../common/protocol/mirror/copy-fetch.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { presentFold } from '../../../core/metadata/feature-records/fold.ts';
import type { RuledTopic } from '../../../host/replication/partition-rules.ts';

/** Caches the tags of each topic. A fetch session leaves an idle partition out only if its tags are the same object as before. */
export class LayoutTags {
  readonly #known = new WeakMap<RuledTopic, RuledTopic & { tags: UnknownTag[] }>();

  of(topic: RuledTopic): UnknownTag[] | undefined {
    const { image, config } = topic;
    const fold = presentFold(image);
    if (fold === undefined && !config.caudalOrderingBarrier) return undefined;
    const known = this.#known.get(topic);
    if (known?.image === image && known.config === config) return known.tags;
    const barrier = barrierStateOf(config.caudalOrderingBarrier, config.caudalOrderingOutcome);
    const barrierMs = barrier?.state === 'holding' ? barrier.sinceMs : 0;
    const tags = [layoutField({ foldStamp: foldStampOf(fold), barrierMs })];
    this.#known.set(topic, { image, config, tags });
    return tags;
  }
}
