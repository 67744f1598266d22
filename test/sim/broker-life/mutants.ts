/** Bugs that are planted between brokers and controller to test that the simulation finds them. */
import type { PlantedBug } from '../../support/hunt/planted-bug.ts';

const sessions = 'broker/host/controller/broker-sessions.ts';
const life = 'broker/host/membership/broker-lifecycle.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a new controller does not watch the brokers that it has not heard',
    file: sessions,
    find: 'this.#renew(broker.id, broker.epoch);',
    replace: '',
    expects: /is not fenced within/,
  },
  {
    name: 'time for which the controller stood still counts',
    file: sessions,
    find: 'session.endsAt + ms',
    replace: 'session.endsAt',
    expects: /is fenced, but healthy/,
  },
  {
    name: 'the end of a process is not noticed before its session ends',
    file: sessions,
    find: 'session.endsAt = this.#deadlines.now();',
    replace: '',
    expects: /is not fenced within 500 ms of its death/,
  },
  {
    name: 'a new controller does not connect to the brokers',
    file: sessions,
    find: 'this.#watchProcess(broker, false); } this.#shortenFormer();',
    replace: '} this.#shortenFormer();',
    expects: /is not fenced within 500 ms of its death/,
    seed: 5,
  },
  {
    name: 'a silent controller gets a whole session from the next one',
    file: sessions,
    find: 'this.#shortenFormer(); }',
    replace: '}',
    expects: /is not fenced within 5000 ms/,
    seed: 9,
  },
  {
    name: 'a broker claims to have all metadata',
    file: life,
    find: 'metadata.image().lastContainedOffset',
    replace: 'Number.MAX_SAFE_INTEGER',
    expects: /is active with old metadata/,
  },
  {
    name: 'a broker that was removed does not register again',
    file: life,
    find: 'this.#isRegistered = false; return 0;',
    replace: 'return 0;',
    expects: /a broker is not active again/,
  },
  {
    name: 'a broker stops before its partitions have other leaders',
    file: life,
    find: "while (this.#state !== 'may-stop' && this.#hasSuccessor())",
    replace: 'while (false)',
    expects: /has stopped, but still leads partitions/,
    seed: 3,
  },
  {
    name: 'a request is answered before this broker has the new metadata',
    file: 'broker/server/cluster/forwarding.ts',
    find: 'await arrival.until((image) => image.lastContainedOffset >= metadataOffset);',
    replace: '',
    expects: /does not know the topic that it has created/,
  },
  {
    name: 'a request that may have been executed is sent again',
    file: 'broker/server/cluster/forwarding.ts',
    find: 'isRepeatable = false',
    replace: 'isRepeatable = true',
    expects: /was created twice/,
    seed: 11,
  },
];
