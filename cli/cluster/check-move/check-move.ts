/** `caudal cluster check-move`: reads a cluster of Apache Kafka, and prints what a move to Caudal needs. It changes nothing. */
import type { Cluster } from '../../../client/cluster.ts';
import { ConnectionError } from '../../../client/errors.ts';
import { CommandError } from '../../terminal/failure.ts';
import { type OutputForm, render } from '../../terminal/render.ts';
import { readKafkaFacts } from './cluster-reader.ts';
import type { KafkaFacts } from './facts.ts';
import { caudalVersion } from './release.ts';
import { reportText } from './report-text.ts';
import { type MoveReport, moveReport } from './report.ts';

/** Code 2 means wrong usage in every command. */
const exitCodes: Readonly<Record<MoveReport['result'], number>> = { ready: 0, blocked: 1, incomplete: 3 };

/** The usual hint for an unreachable address suggests starting Caudal, but this command needs Kafka. */
async function readFacts(cluster: Cluster): Promise<KafkaFacts> {
  try {
    return await readKafkaFacts(cluster);
  } catch (error) {
    if (!(error instanceof ConnectionError) || error.reason === 'insecure' || error.reason === 'closed')
      throw error;
    throw new CommandError(
      `${error.message}; give the address of a running Kafka broker with --bootstrap-server HOST:PORT`,
    );
  }
}

export async function checkMoveCommand(
  cluster: Cluster,
  options: { readonly output: OutputForm },
): Promise<void> {
  const facts = await readFacts(cluster);
  if (facts.brokers.length > 0 && facts.brokers.every(({ release }) => release?.version === caudalVersion))
    throw new CommandError(
      'all brokers of this cluster run Caudal; give the address of Kafka with --bootstrap-server',
    );
  const report = moveReport(facts);
  const text = await render(options.output, {
    value: report,
    names: () => report.ways.filter(({ fits }) => fits === 'yes').map(({ way }) => way),
    text: () => reportText(report, false),
    wide: () => reportText(report, true),
  });
  process.exitCode = exitCodes[report.result];
  process.stdout.write(text);
}
