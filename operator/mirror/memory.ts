/**
 * What the operator has done to a mirror. It is stored in a setting of the mirror, because a status can be lost. Without it, a resource
 * that is applied again after a failback would repeat its failover.
 */
import { xxhash32 } from '../../common/base/hash/xxhash32.ts';
import { mirrorMemoryConfig } from '../../common/protocol/operator-memory.ts';
import type { MirrorPromotion } from '../api/v1alpha1/mirror.ts';
import type { ObservedMirror } from './admin.ts';

export interface MirrorMemory {
  /** The settings that the resource has set. One that leaves the spec is removed, and those of people stay. */
  readonly settingNames?: readonly string[];
  readonly credentialsVersion?: string;
  /** The operator has paused the copy. It resumes no copy that a person has paused. */
  readonly hasSuspended?: boolean;
  /** A promotion whose end the operator has not seen yet, and the time of the newest failback before it. */
  readonly begun?: { readonly promotion: string; readonly lastFailbackAtMs: number };
  /** The last promotion that was carried out, as `promotionKey` writes it. */
  readonly promotion?: string;
  /** The first topics that the regular expressions of that promotion have selected. Only brokers can match those expressions. */
  readonly matchedTopics?: readonly string[];
}

/** A setting has a limited length, and the lists of a spec can be long. */
export function fingerprint(parts: readonly unknown[]): string {
  const bytes = new TextEncoder().encode(JSON.stringify(parts));
  return xxhash32(bytes, 0, bytes.length).toString(16);
}

export const promotionKey = ({ type, topics, id }: MirrorPromotion): string =>
  fingerprint([type, topics?.toSorted(), id]);

/** False for a mirror that the command has created, until a resource takes it over. */
export const hasMemory = ({ configs }: ObservedMirror): boolean => mirrorMemoryConfig in configs;

/** A person can change the setting. A text that is not ours counts as no memory. */
export function memoryIn({ configs }: ObservedMirror): MirrorMemory {
  const text = configs[mirrorMemoryConfig] ?? '{}';
  try {
    const memory = JSON.parse(text) as MirrorMemory;
    return [memory.settingNames ?? [], memory.matchedTopics ?? []].every(Array.isArray) ? memory : {};
  } catch {
    return {};
  }
}
