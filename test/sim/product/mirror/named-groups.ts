/** Reads the plan of a promotion, a failover or a cut as a person does: a group may skip records only if a warning says so, and has its name. */
import type { MirrorRemark } from '../../../../client/admin/mirrors.ts';
import { readersId } from '../clients/reading-group.ts';
import type { Fixture } from '../fixture.ts';
import { groupId as workersId } from '../queue/queue-rules.ts';

interface ShownPlan {
  readonly topics: readonly string[];
  readonly warnings: readonly MirrorRemark[];
}

export function noteNamedGroups(fixture: Fixture, { topics, warnings }: ShownPlan): void {
  for (const { message, topic } of warnings.filter((one) => one.message.includes('skip')))
    for (const groupId of [readersId, workersId].filter((id) => message.includes(id))) {
      fixture.note(`the plan warns: ${message}`);
      for (const name of topic === null ? topics : [topic]) fixture.namedGroups.add(`${groupId} ${name}`);
    }
}
