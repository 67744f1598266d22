/**
 * Decides whether a Topic resource owns its topic, or may become the owner. Pure.
 *
 * Invariant: a resource that lost its topic to another one does not take it back until its own spec changes. So two resources with
 * `adoption: TakeOver` do not fight over a topic.
 */
import type { Topic } from '../runtime/resources.ts';
import type { ObservedTopic } from './admin.ts';
import { isFormerSelf, ownerText, ownerWords } from './owner.ts';
import type { Problem } from './reasons.ts';
import { asksFor } from './undelete.ts';

export type Ownership =
  | { readonly kind: 'ours' }
  /** The resource may become the owner. `from` is the previous owner, or empty. */
  | { readonly kind: 'free'; readonly from: string }
  | { readonly kind: 'foreign'; readonly problem: Problem };

/** `ownerIsGone`: the resource that owns the topic no longer exists. */
export function ownershipOf(topic: Topic, observed: ObservedTopic, ownerIsGone: boolean): Ownership {
  if (observed.owner === ownerText(topic)) return { kind: 'ours' };
  if (isFormerSelf(topic, observed.owner)) return { kind: 'free', from: '' };
  const { spec, status, metadata } = topic;
  if (observed.owner === '' || ownerIsGone) return withoutOwner(topic, observed);
  const wasTakenOver =
    status?.topicId === observed.topicId && status.observedGeneration === (metadata.generation ?? 0);
  if (spec.adoption === 'TakeOver' && !wasTakenOver) return { kind: 'free', from: observed.owner };
  const owner = ownerWords(observed.owner);
  const solution =
    spec.adoption === 'TakeOver'
      ? `It has taken over the topic from this resource. Change this resource to take the topic back, or delete it: the topic stays.`
      : `Delete one of the two resources: the topic stays with its records. Or set adoption: TakeOver here to take the topic away from the other.`;
  const problem: Problem = {
    reason: 'Conflict',
    message: `The topic is managed by ${owner}. ${solution}`,
  };
  return { kind: 'foreign', problem };
}

function withoutOwner(topic: Topic, observed: ObservedTopic): Ownership {
  const { spec, status } = topic;
  // The owner was removed from the topic, but the topic id is the same, so it is still our topic.
  if (status?.topicId === observed.topicId && observed.owner === '') return { kind: 'free', from: '' };
  if (spec.adoption !== 'Forbid' || asksFor(topic, observed.topicId))
    return { kind: 'free', from: observed.owner };
  if (status?.topicId !== undefined && observed.owner === '') {
    const message =
      `The topic was deleted and created again outside of this resource: its id was ${status.topicId} and is ${observed.topicId}. ` +
      'Set adoption: Adopt to manage the new one, or delete it to have it created from this resource. A deletion destroys its records.';
    return { kind: 'foreign', problem: { reason: 'TopicIdChanged', message } };
  }
  const whose =
    observed.owner === ''
      ? 'A topic with this name exists, and no resource manages it.'
      : `The topic belonged to ${ownerWords(observed.owner)}, which no longer exists.`;
  const message = `${whose} Set adoption: Adopt to manage it, or choose another topicName in a new resource.`;
  return { kind: 'foreign', problem: { reason: 'Conflict', message } };
}
