// The actions of AlterMirror that change the phase of topics: pause, resume, promote and stop. Each is one decision for all its topics, so
// it happens for all of them or for none. `mirror-step.ts` has the changes that follow without a person.
//
// See `docs/internals/mirror.md#phases`.

import type { MirrorPhase } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import {
  haltNote,
  type MirrorImage,
  mirrorNoteRecord,
  missingSecretsOf,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { MirrorRemarks, missingSecretsMessage, summaryOf } from '../control/mirror-remarks.ts';
import { type TopicOfMirror, topicsOfMirror } from '../control/mirror-reports.ts';
import { hasReset, holdingTopics } from '../control/next-step.ts';
import { selectTopics } from '../control/topic-selection.ts';
import {
  accepted,
  haltRecords,
  inPhase,
  type MirrorDecision,
  type MirrorOrder,
  refused,
  stateRecord,
} from './mirror-decision.ts';
import { adoptsAclsNote } from '../sync/acl-adoption.ts';
import { getsOffsetGap, dueGapRecord } from '../../../../core/metadata/offset-gap-rule.ts';

interface PhaseRule {
  /** The action changes the topics in these phases. */
  readonly from: readonly MirrorPhase[];
  /** These topics need no change, for example because the request was sent before. */
  readonly done: readonly MirrorPhase[];
}

interface ChosenTopics {
  /** All topics of the mirror. */
  readonly all: readonly TopicOfMirror[];
  readonly changing: readonly TopicOfMirror[];
  /** The names of the changing topics, and of those that need no change. */
  readonly topics: string[];
}

/** A topic in another phase is an error, except that a pattern passes over the topics that have left the mirror. */
function choose({ image, request }: MirrorOrder, { from, done }: PhaseRule): ChosenTopics | MirrorDecision {
  const all = topicsOfMirror(image.topics.visibleByName.values(), request.name);
  const selection = selectTopics(all, request.topics);
  if (selection.kind !== 'selected')
    return refused(
      selection.kind === 'invalid' ? 'INVALID_REQUEST' : 'UNKNOWN_TOPIC_OR_PARTITION',
      selection.problem,
    );
  const fits = ({ mirror }: TopicOfMirror): boolean =>
    from.includes(mirror.phase) || done.includes(mirror.phase);
  const unfit = selection.topics.find(
    (topic) => !fits(topic) && (selection.named.has(topic.name) || !hasReset(topic)),
  );
  if (unfit !== undefined) {
    const message = `The topic ${unfit.name} is in the phase ${unfit.mirror.phase}, so ${request.action} is not possible.`;
    return refused('POLICY_VIOLATION', message);
  }
  return {
    all,
    changing: selection.topics.filter(({ mirror }) => from.includes(mirror.phase)),
    topics: selection.topics.filter(fits).map(({ name }) => name),
  };
}

const phaseRecords = (
  order: MirrorOrder,
  topics: readonly TopicOfMirror[],
  phase: MirrorPhase,
): MetadataRecord[] => topics.map((topic) => stateRecord(topic, inPhase(topic.mirror, phase, order)));

const hasEnded = ({ notes }: MirrorImage): boolean => notes.get(haltNote) === 'ended';

const endedRefusal = ({ name }: MirrorImage): MirrorDecision =>
  refused('POLICY_VIOLATION', `The mirror ${name} has ended: all its topics were promoted or stopped.`);

/** Without a list of topics, the copy of new topics, settings, offsets and ACLs pauses too. */
export function decidePause(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  if (hasEnded(mirror)) return endedRefusal(mirror);
  const chosen = choose(order, { from: ['copying'], done: ['paused'] });
  if ('response' in chosen) return chosen;
  const halt = order.request.topics.length === 0 ? haltRecords(mirror, 'paused') : [];
  return accepted([...phaseRecords(order, chosen.changing, 'paused'), ...halt], { topics: chosen.topics });
}

/** A topic that is copied needs its settings and the offsets of its groups. So any resume also ends a pause of the whole mirror. */
export function decideResume(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  if (hasEnded(mirror)) return endedRefusal(mirror);
  const missing = missingSecretsOf(mirror);
  if (missing.length > 0) return refused('INVALID_CONFIG', missingSecretsMessage(missing));
  const chosen = choose(order, { from: ['paused'], done: ['copying', 'holding', 'cutting'] });
  if ('response' in chosen) return chosen;
  const records = [...phaseRecords(order, chosen.changing, 'copying'), ...haltRecords(mirror, null)];
  return accepted(records, { topics: chosen.topics });
}

/** Begins the phase `holding`. A paused topic is selected, so that the response names the pause as its blocker. */
export function decidePromotion(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const chosen = choose(order, {
    from: ['copying', 'paused'],
    done: ['holding', 'promoting', 'promoted', 'stopping', 'stopped'],
  });
  if ('response' in chosen) return chosen;
  const { all, changing, topics } = chosen;
  if (topics.length === 0)
    return refused('POLICY_VIOLATION', 'The mirror copies no topic that could be promoted.');
  if (changing.length === 0) return accepted([], { topics });
  const [held] = holdingTopics(all);
  if (held !== undefined) {
    const message = `The promotion of ${held.name} is still running. Try again in a few seconds.`;
    return refused('POLICY_VIOLATION', message, { topics });
  }
  const remarks = new MirrorRemarks(mirror, order.reports);
  const blockers = remarks.allBlockers(changing);
  const fields = { topics, blockers, warnings: remarks.promotionWarnings(changing, all) };
  if (blockers.length > 0)
    return refused('POLICY_VIOLATION', `The promotion is blocked. ${summaryOf(blockers)}`, fields);
  const records = changing.map((topic) =>
    stateRecord(topic, { ...inPhase(topic.mirror, 'holding', order), promotionProblem: '' }),
  );
  return accepted(records, fields);
}

/** The source cluster may have used more offsets than the copy has. In the phase `cutting`, nothing is copied yet. */
function gapRecords({ image, configs, reports, now }: MirrorOrder, topic: TopicOfMirror): MetadataRecord[] {
  const config = configs.topicConfig(image, topic.name);
  return reports.of(topic).flatMap((report, index) => {
    if (topic.mirror.phase === 'cutting' || !getsOffsetGap(topic, index, config)) return [];
    const { lagMs = -1, sourceEndOffset: knownEnd = -1 } = report ?? {};
    return dueGapRecord(topic, index, { sinceMs: lagMs < 0 ? -1 : now - lagMs, knownEnd });
  });
}

/** A failover needs nothing of the source cluster. Only a committed transaction that it would abort needs a person's consent. */
export function decideStop(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const chosen = choose(order, {
    from: ['copying', 'paused', 'holding', 'cutting'],
    done: ['stopping', 'stopped', 'promoting', 'promoted'],
  });
  if ('response' in chosen) return chosen;
  const { all, changing, topics } = chosen;
  const remarks = new MirrorRemarks(mirror, order.reports);
  const blockers = remarks.failoverBlockers(changing);
  const warnings = remarks.failoverWarnings(changing, all);
  if (blockers.length > 0 && !order.request.abortsCommitted)
    return refused('POLICY_VIOLATION', `The failover is blocked. ${summaryOf(blockers)}`, {
      topics,
      blockers,
      warnings,
    });
  // A repeated request for some topics must not end a mirror that `start` has opened again.
  const mayEnd = changing.length > 0 || order.request.topics.length === 0;
  const records = [
    ...phaseRecords(order, changing, 'stopping'),
    ...changing.flatMap((topic) => gapRecords(order, topic)),
    ...(mayEnd ? endRecords(mirror, all, changing) : []),
  ];
  // The user must see the committed transactions that `abortsCommitted` gives up.
  return accepted(records, { topics, warnings: [...blockers, ...warnings] });
}

/** The mirror ends in the decision in which its last topics leave, so that nothing is copied after a promotion of all topics. */
export function endRecords(
  mirror: MirrorImage,
  all: readonly TopicOfMirror[],
  leaving: readonly TopicOfMirror[],
): MetadataRecord[] {
  const remaining = all.filter((topic) => !hasReset(topic)).length - leaving.length;
  if (remaining > 0) return [];
  // From now on, this cluster makes ACLs of its own, which a later start of the mirror must not take for those of the source.
  const adoption = mirror.notes.has(adoptsAclsNote)
    ? [mirrorNoteRecord(mirror.name, adoptsAclsNote, null)]
    : [];
  return [...haltRecords(mirror, 'ended'), ...adoption];
}
