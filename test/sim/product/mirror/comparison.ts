/** After a promotion without a warning, `caudal compare --all` must find no difference. The source cluster must be quiet. */
import type { MirrorAlterationResult } from '../../../../client/admin/mirrors.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { areas } from '../../../../client/compare/report.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { Violation } from '../../../support/violation.ts';
import { noCompression } from '../../world/no-compression.ts';
import type { MirrorFixture } from './mirror-fixture.ts';

export async function comparePromoted(
  { source, target }: MirrorFixture,
  { topics, warnings }: MirrorAlterationResult,
): Promise<void> {
  // A setting that differs says nothing about records.
  const doubts = warnings.filter(({ cause }) => cause !== 'setting-not-copied');
  const include = topics.filter(
    (name) =>
      target.topicNamed(name)?.mirror?.phase === 'promoted' && !doubts.some(({ topic }) => topic === name),
  );
  if (include.length === 0) return;
  const { findings } = await compareClusters(
    { OLD: source.desk.cluster, NEW: target.desk.cluster },
    {
      crc32c,
      compression: noCompression,
      all: true,
      topics: { include, exclude: [] },
      skip: areas.filter((area) => area !== 'topics' && area !== 'records'),
      acceptsCleanup: true,
    },
  );
  const wrong = findings.find(({ kind }) => kind === 'difference' || kind === 'lag');
  if (wrong !== undefined)
    throw new Violation(
      `after a promotion without a warning, compare finds in ${wrong.subject}: ${wrong.message}`,
    );
  if (findings.every(({ kind }) => kind === 'note'))
    target.count('promoted topic that equals its source', include.length);
}
