/** What the administrator of the mirror and its checks know of both clusters. */
import type { TopicImage } from '../../../../broker/core/metadata/topics.ts';
import type { MirrorView } from '../../../../client/admin/mirrors.ts';
import type { WatchedLink } from '../../mirror/watched-link.ts';
import type { ProductCluster } from '../product-cluster.ts';
import type { CopiedOffsets } from './copied-offsets.ts';
import type { CopiedRecords } from './copied-records.ts';
import type { MirrorSetup } from './mirror-setup.ts';
import type { MovingGroup } from './moving-group.ts';

export const mirrorName = 'old';
/** The value of `caudal.promote.quiet.ms`. */
export const quietMs = 2_000;
/** The value of `caudal.rate.bytes` in a slow mirror. */
export const slowRate = '3000';

export interface MirrorFixture {
  readonly source: ProductCluster;
  readonly target: ProductCluster;
  readonly setup: MirrorSetup;
  readonly link: WatchedLink;
  readonly records: CopiedRecords;
  /** Undefined in a failback, where the model cannot tell copied offsets from the former local ones. */
  readonly offsets: CopiedOffsets | undefined;
  readonly group: MovingGroup;
}

/** The topics of the target cluster that are in one of these phases. */
export const topicsIn = ({ target }: MirrorFixture, ...phases: readonly string[]): TopicImage[] =>
  target.topics.filter(({ mirror }) => mirror !== undefined && phases.includes(mirror.phase));

/** The topics whose copy goes on, but lacks earlier records. */
export const incompleteIn = ({ problems }: MirrorView): (string | null)[] =>
  problems.filter(({ cause }) => cause === 'records-missing').map(({ topic }) => topic);
