// The parts of a broker that the copy of groups uses.

import type { Clock } from '../../../../common/port/clock.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { GroupMachine } from '../../../core/group/group-machine.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import type { CopierDependencies } from './offset-copier.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';

export interface GroupCopyDependencies extends CopierDependencies {
  readonly groups: Pick<CoordinatorHost, 'machineOf' | 'shards' | 'partitionOf'>;
  readonly sources: Pick<MirrorSources, 'open'>;
  readonly config: () => BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly tasks: Tasks;
  readonly logger: Logger;
}

export const activeMachines = ({ groups }: Pick<GroupCopyDependencies, 'groups'>): GroupMachine[] =>
  Array.from(groups.shards()).flatMap(({ machine }) => machine ?? []);
