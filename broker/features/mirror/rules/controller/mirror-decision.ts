// The types and records that the decisions for mirrors share.
//
// See `docs/internals/mirror.md#phases`.

import { assert } from '../../../../../common/base/assert.ts';
import type { WallMs } from '../../../../../common/base/brand.ts';
import type { Decision } from '../../../../../common/base/machine.ts';
import { errorCode, type ErrorName } from '../../../../../common/protocol/error-codes.ts';
import {
  type AlterMirrorRequest,
  alterMirrorResponse,
  type AlterMirrorResponse,
} from '../../../../../common/protocol/generated/alter-mirror.ts';
import type { MirrorPhase, TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import {
  haltNote,
  type MirrorImage,
  mirrorNoteRecord,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { recordOfTopic } from '../../../../core/metadata/topics.ts';
import type { MirrorReports, TopicOfMirror } from '../control/mirror-reports.ts';
import type { ControllerView } from '../../../../core/controller/controller-view.ts';

export type MirrorDecision = Decision<MetadataRecord, AlterMirrorResponse>;

/** The metadata and the time at which a decision is made. */
export interface MirrorMoment extends Pick<ControllerView, 'image' | 'nextOffset'> {
  readonly now: WallMs;
}

/** An AlterMirror request, with all that its decision may read. */
export interface MirrorOrder extends MirrorMoment, Pick<ControllerView, 'configs' | 'rules'> {
  readonly request: AlterMirrorRequest;
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds: readonly number[];
  /** The latest survey of the mirror. */
  readonly reports: MirrorReports;
}

export const accepted = (
  records: readonly MetadataRecord[],
  fields: Partial<AlterMirrorResponse> = {},
): MirrorDecision => ({ records, response: alterMirrorResponse(fields) });

export const refused = (
  error: ErrorName,
  errorMessage: string,
  fields: Partial<AlterMirrorResponse> = {},
): MirrorDecision => ({
  records: [],
  response: alterMirrorResponse({ ...fields, errorCode: errorCode[error], errorMessage }),
});

/** Without `mirror`, the topic becomes an ordinary one. */
export function stateRecord(topic: TopicOfMirror, mirror?: TopicMirror): MetadataRecord {
  const { mirror: _former, ...plain } = topic;
  return recordOfTopic(mirror === undefined ? plain : { ...plain, mirror }, topic.partitions.length);
}

const nextPhases: Readonly<Record<MirrorPhase, readonly MirrorPhase[]>> = {
  copying: ['paused', 'holding', 'stopping'],
  paused: ['copying', 'stopping'],
  holding: ['promoting', 'copying', 'stopping'],
  promoting: ['promoted'],
  promoted: [],
  stopping: ['stopped'],
  stopped: [],
  // A failback gives the topic a new state, which begins in this phase.
  cutting: ['cutting', 'copying', 'stopping'],
};

/** Each phase is a new attempt, so that no report of an earlier phase counts for it. */
export function inPhase(
  mirror: TopicMirror,
  phase: MirrorPhase,
  { nextOffset, now }: MirrorMoment,
): TopicMirror {
  assert(nextPhases[mirror.phase].includes(phase), `the phase ${phase} cannot follow ${mirror.phase}`);
  if (phase === 'promoted' || phase === 'stopped')
    assert(
      mirror.partitions.every(({ resetOffset }) => resetOffset >= 0),
      'a topic leaves its mirror only with a reset marker in each partition',
    );
  return { ...mirror, phase, attempt: nextOffset, changedAtMs: now };
}

/** `halt` is null for a mirror that copies. Returns no record if nothing changes. */
export const haltRecords = (
  { name, notes }: MirrorImage,
  halt: 'paused' | 'ended' | null,
): MetadataRecord[] =>
  (notes.get(haltNote) ?? null) === halt ? [] : [mirrorNoteRecord(name, haltNote, halt)];
