/** A cluster of three simulated nodes with an authorizer. Nodes and clients log in by SASL. */
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import type { ClientPorts } from '../../../client/ports.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import { passwordLogin } from '../../support/sasl.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { SimClient } from '../world/sim-client.ts';
import { flagsOf, withAuthorizer } from '../../support/access-rules.ts';

const password = 'secret';
const users = Object.fromEntries(['node', 'admin', 'ada', 'eve'].map((name) => [`user_${name}`, password]));

export const settingsWith = (superUsers: string): string[] =>
  flagsOf({
    ...withAuthorizer,
    'super.users': superUsers,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'sasl.jaas.config': jaasLine('PLAIN', { username: 'node', password, ...users }),
    'default.replication.factor': '3',
  });

export interface User {
  readonly ports: ClientPorts;
  readonly client: SimClient;
}

/** Runs a story on a running cluster. `leader` is the id of the active controller. */
export function play(
  story: (
    three: ClusterOfThree,
    as: Record<'node' | 'admin' | 'ada' | 'eve', User>,
    leader: number,
  ) => Promise<void>,
  settings: readonly string[] = [],
): Promise<void> {
  const three = new ClusterOfThree(1, [...settingsWith('User:node; User:admin'), ...settings]);
  const machine = three.world.machine('10.7.0.1');
  const user = async (name: string): Promise<User> => {
    const login = { 'security.protocol': 'SASL_PLAINTEXT', ...passwordLogin('PLAIN', name, password) };
    const ports = await securePorts(machine.ports, new Map(Object.entries(login)));
    return { ports, client: new SimClient(machine, three.machines, ports) };
  };
  return three.world.run(async () => {
    await three.startAll();
    const as = {
      node: await user('node'),
      admin: await user('admin'),
      ada: await user('ada'),
      eve: await user('eve'),
    };
    await story(three, as, three.broker(1).quorum!.leaderId!);
  });
}

export const untilRules = (three: ClusterOfThree, count: number): Promise<void> =>
  three.until(() =>
    three.brokers.values().every(({ metadata }) => metadata.image().acls.byId.size === count),
  );
