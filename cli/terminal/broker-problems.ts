/** The lines about sick and demoted brokers, which several commands print. */
import { type BrokerProblem, brokerProblemText } from '../../common/admin-api/broker-problem.ts';
import { printable } from '../../common/base/printable.ts';

export const brokerProblemLines = (problems: readonly BrokerProblem[] = []): string =>
  problems.map((problem) => `${printable(brokerProblemText(problem))}\n`).join('');
