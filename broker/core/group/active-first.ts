// An order for work that cannot cover all groups. Leaked groups have no members, so they displace no running application.

import type { GroupMachine } from './group-machine.ts';
import type { AnyGroup } from './group-overview.ts';

export type HostedGroup = readonly [GroupMachine, AnyGroup];

/** The caller may pause. A group that loses its members meanwhile still comes only once. */
export function* activeFirst(machines: readonly GroupMachine[]): Generator<HostedGroup> {
  const active = new Set<string>();
  for (const machine of machines)
    for (const group of machine.groups()) {
      if (group.members.size === 0) continue;
      active.add(group.groupId);
      yield [machine, group];
    }
  for (const machine of machines)
    for (const group of machine.groups()) if (!active.has(group.groupId)) yield [machine, group];
}
