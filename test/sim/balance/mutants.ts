/** Bugs that are planted in the planner of replicas and leaderships, to test that the random clusters find them. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const folder = 'broker/core/balance';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a replica moves to the emptiest broker, whatever its zone',
    file: `${folder}/move-plan.ts`,
    find: 'this.compareSafety(others, left, right)',
    replace: '0',
    expects: /a move gives up a zone/,
  },
  {
    name: 'a fair share is more important than a zone',
    file: `${folder}/fair-shares.ts`,
    find: 'plan.spreadChange(replicas, id, to) <= 0',
    replace: 'true',
    expects: /a move gives up a zone/,
  },
  {
    name: 'replicas stay together on a machine',
    file: `${folder}/fair-shares.ts`,
    find: 'shareMachine(location, other)',
    replace: 'false',
    expects: /two replicas share a machine/,
    seed: 25,
  },
  {
    name: 'a drained broker gets replicas',
    file: `${folder}/balance-planner.ts`,
    find: "brokerStateOf(brokers, id) === 'active' && !isDraining(image, id);",
    replace: "brokerStateOf(brokers, id) === 'active';",
    expects: /only usable brokers get replicas/,
    seed: 11,
  },
  {
    name: 'a broker that is gone keeps its replicas',
    file: `${folder}/balance-planner.ts`,
    find: "return this.#presences.hasLasted(id, 'away', graceMsOf(image, config, id));",
    replace: 'return false;',
    expects: /a lost or drained broker keeps a replica/,
    seed: 2,
  },
  {
    name: 'a new broker gets no share',
    file: `${folder}/balance-planner.ts`,
    find: '!survey.isAtRest',
    replace: 'true',
    expects: /has less than its share/,
    seed: 5,
  },
  {
    name: 'the planner forgets that a waiting time will end',
    file: `${folder}/broker-presence.ts`,
    find: 'this.#nextAt = Math.min(this.#nextAt, at);',
    replace: '',
    expects: /the planner has work left/,
  },
];
