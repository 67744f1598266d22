/**
 * Detects whether an existing object differs from the wanted one. Only fields that the operator sets are compared. Another notation
 * of a quantity and empty values, which the API server drops, are no difference. An annotation with the fingerprint of the wanted
 * object also reveals fields that are no longer wanted. Without a difference, no request is sent.
 */
import { fingerprintOf } from '../objects/fingerprint.ts';
import type { KubeObject } from '../../runtime/kubernetes.ts';
import { appliedAnnotation } from '../objects/names.ts';
import { quantityOf } from '../quantity.ts';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (Array.isArray(value)) return value.length === 0;
  return isFields(value) && Object.values(value).every(isEmpty);
}

/** Possible keys of list items. The first one that an item has identifies it. */
const itemKeys = ['name', 'uid', 'mountPath', 'containerPort', 'port', 'topologyKey'] as const;

function itemAt(live: readonly unknown[], wanted: unknown, index: number): unknown {
  if (!isFields(wanted)) return live[index];
  const key = itemKeys.find((name) => wanted[name] !== undefined);
  if (key === undefined) return live[index];
  return live.find((item) => isFields(item) && item[key] === wanted[key]);
}

/** Returns true if `live` has all fields and list items of `wanted`. It may have more. */
function contains(live: unknown, wanted: unknown): boolean {
  if (isEmpty(wanted)) return true;
  if (Array.isArray(wanted)) {
    if (!Array.isArray(live)) return false;
    const items: readonly unknown[] = live;
    const hasPlainItems = wanted.some((item) => !isFields(item));
    if (hasPlainItems && items.length !== wanted.length) return false;
    return wanted.every((item, index) => contains(itemAt(items, item, index), item));
  }
  if (isFields(wanted)) {
    return isFields(live) && Object.entries(wanted).every(([name, value]) => contains(live[name], value));
  }
  if (live === wanted) return true;
  const quantity = quantityOf(wanted);
  return quantity !== undefined && quantity === quantityOf(live);
}

/** Adds the annotation with the fingerprint of the wanted object. */
export function withFingerprint<T extends KubeObject>(wanted: T): T {
  const annotations = { ...wanted.metadata.annotations, [appliedAnnotation]: fingerprintOf(wanted) };
  return { ...wanted, metadata: { ...wanted.metadata, annotations } };
}

/** Returns true if `live` differs from `wanted`, which must be `marked`. */
export const differs = (live: KubeObject | undefined, wanted: KubeObject): boolean => !contains(live, wanted);
