// The assignors that consumer groups can use, by their names in `group.consumer.assignors`.

import type { Assignor } from './assignment.ts';
import { assignRange } from './range.ts';
import { assignUniform } from './uniform.ts';

export type AssignorName = 'uniform' | 'range';

const byName: Readonly<Record<AssignorName, Assignor>> = { uniform: assignUniform, range: assignRange };

export const assignors: ReadonlyMap<string, Assignor> = new Map(Object.entries(byName));

const kafkaPackage = 'org.apache.kafka.coordinator.group.assignor';
const spellings: ReadonlyMap<string, AssignorName> = new Map([
  ['uniform', 'uniform'],
  ['range', 'range'],
  [`${kafkaPackage}.UniformAssignor`, 'uniform'],
  [`${kafkaPackage}.RangeAssignor`, 'range'],
]);

export const isAssignor = (name: string): boolean => spellings.has(name);

/** Returns the assignors that the setting names, or all of them if it names none. */
export function assignorsNamed(setting: readonly string[]): readonly AssignorName[] {
  const known = setting.flatMap((name) => spellings.get(name) ?? []);
  return [...new Set(known.length > 0 ? known : spellings.values())];
}
