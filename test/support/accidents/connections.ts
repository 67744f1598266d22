/** An application that leaks connections, and a fleet that logs in at once. */
import { pemSettings } from '../certificates.ts';
import { passwordLogin } from '../sasl.ts';
import { type Accident, type LimitedCluster, scramUser } from './accident.ts';
import { type Attempt, Connector, type Tally } from './connector.ts';
import { LoginProcess } from './login-process.ts';

/**
 * A process begins all its TLS handshakes in one turn, for about 3.5 ms of CPU each, and reads nothing
 * meanwhile. On busy cores, even this many can miss the brokers' timeout of 10 s.
 */
const loginsPerProcess = 500;

/** The attempts are spread evenly over the brokers. */
const attemptsOn = ({ brokers }: LimitedCluster, listener: 'plain' | 'login', count: number): Attempt[] =>
  Array.from({ length: count }, (_, index) => ({
    port: brokers[index % brokers.length]!.ports[listener],
    clientId: `producer-${index}`,
  }));

function* inParts(attempts: readonly Attempt[], size: number): Generator<Attempt[]> {
  for (let start = 0; start < attempts.length; start += size) yield attempts.slice(start, start + size);
}

function failuresOf(tallies: readonly Tally[]): string[] {
  const all = tallies.flatMap(({ failures }) => failures);
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, alike]) => {
    const times = alike.map(({ afterMs }) => Math.round(afterMs));
    return `${alike.length} failed after ${Math.min(...times)} to ${Math.max(...times)} ms: ${reason}`;
  });
}

function servedOf(tallies: readonly Tally[]): number {
  const served = tallies.reduce((sum, tally) => sum + tally.served, 0);
  if (served === 0) throw new Error(`no connection was served: ${failuresOf(tallies).join('; ')}`);
  return served;
}

export const leakedConnections: Accident = async (cluster, count, onBegin) => {
  const connector = await Connector.create('PLAINTEXT');
  onBegin?.();
  for (const round of inParts(attemptsOn(cluster, 'plain', count), cluster.brokers.length))
    await connector.connectAtOnce(round);
  return { served: servedOf([connector.tally]), end: () => connector.close() };
};

export const loginStorm: Accident = async (cluster, count, onBegin) => {
  const login = passwordLogin('SCRAM-SHA-256', scramUser.name, scramUser.password);
  const parts = [...inParts(attemptsOn(cluster, 'login', count), loginsPerProcess)];
  const processes = parts.map(() => new LoginProcess({ ...pemSettings(cluster.authority), ...login }));
  const end = async (): Promise<void> => {
    await Promise.all(processes.map((one) => one.end()));
  };
  try {
    await Promise.all(processes.map(({ ready }) => ready));
    onBegin?.();
    const tallies = await Promise.all(processes.map((one, index) => one.logIn(parts[index]!)));
    return { served: servedOf(tallies), failures: failuresOf(tallies), end };
  } catch (error) {
    await end();
    throw error;
  }
};
