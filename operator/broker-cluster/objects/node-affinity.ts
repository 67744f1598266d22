/**
 * Reads and extends the required node affinity of pods and volumes. A node must match one of the terms, and all requirements of that term.
 * A term without requirements matches no node.
 */
import type { JsonObject } from '../../api/schema.ts';
import { mergeOver } from './merge.ts';
import type { Node, NodeRequirement, NodeSelector, NodeSelectorTerm } from './objects.ts';

const required = 'requiredDuringSchedulingIgnoredDuringExecution';

/** The API server does not validate spec.template, so it can have any value in place of a list. */
const objectsIn = <T>(list: readonly T[] | undefined): readonly T[] =>
  Array.isArray(list)
    ? (list as readonly T[]).filter((item) => typeof item === 'object' && item !== null)
    : [];

/** Returns the terms of a PodSpec. Empty if it requires none. */
export function requiredTermsOf(podSpec: JsonObject | undefined): readonly NodeSelectorTerm[] {
  const affinity = podSpec?.['affinity'] as { nodeAffinity?: { [required]?: NodeSelector } } | undefined;
  return objectsIn(affinity?.nodeAffinity?.[required]?.nodeSelectorTerms);
}

export const requirementsOf = ({
  matchExpressions,
  matchFields,
}: NodeSelectorTerm): readonly NodeRequirement[] => [
  ...objectsIn(matchExpressions),
  ...objectsIn(matchFields),
];

/** The only key of `matchFields`. */
export const nameField = 'metadata.name';

/** `value`: that of the label with the key of the requirement. */
export function isMet({ operator, values: given }: NodeRequirement, value: string | undefined): boolean {
  const values: readonly string[] = Array.isArray(given) ? given : [];
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return Number(value) > Number(values[0]);
    case 'Lt':
      return Number(value) < Number(values[0]);
    default:
      return false;
  }
}

/** Without terms, each node matches. */
export function matchesTerms({ metadata }: Node, terms: readonly NodeSelectorTerm[]): boolean {
  const holds = (requirement: NodeRequirement): boolean =>
    isMet(requirement, requirement.key === nameField ? metadata.name : metadata.labels?.[requirement.key]);
  return terms.length === 0 || terms.map(requirementsOf).some((all) => all.length > 0 && all.every(holds));
}

/** Returns a PodSpec whose nodes must also meet this requirement. */
export function withRequirement(podSpec: JsonObject, requirement: NodeRequirement): JsonObject {
  const extended = (term: NodeSelectorTerm): NodeSelectorTerm => ({
    ...term,
    matchExpressions: [...objectsIn(term.matchExpressions), requirement],
  });
  const terms = requiredTermsOf(podSpec);
  const nodeSelectorTerms =
    terms.length === 0
      ? [extended({})]
      : terms.map((term) => (requirementsOf(term).length === 0 ? term : extended(term)));
  return mergeOver(podSpec, { affinity: { nodeAffinity: { [required]: { nodeSelectorTerms } } } });
}
