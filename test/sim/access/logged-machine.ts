/** A simulated machine whose log lines a test can read. */
import type { LogFields } from '../../../common/port/logger.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import type { SimMachine } from '../world/sim-machine.ts';

export function withLog(
  { address, ports }: SimMachine,
  lines: LogFields[],
): { address: string; ports: BrokerPorts } {
  const writer = (level: string) => (message: string, fields?: LogFields) =>
    void lines.push({ level, message, ...fields });
  const logger = {
    debug: () => undefined,
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
  };
  return { address, ports: { ...ports, logger } };
}
