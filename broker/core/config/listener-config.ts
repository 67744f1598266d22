// Parses addresses in configurations: `host:port`, and the comma-separated `NAME://host:port` lists of `listeners` and
// `advertised.listeners`.
//
// As in Kafka, the brackets of an IPv6 address are optional, because Kubernetes gives a pod the address of its node without them.
// The text after the last colon is then the port. An empty host means all addresses of the machine, and port 0 any free port. Both
// are invalid in `advertised.listeners`.

export interface HostPort {
  /** Empty: all addresses. */
  readonly host: string;
  readonly port: number;
}

export interface ListenerAddress extends HostPort {
  readonly name: string;
}

export interface AddressProblem {
  readonly problem: string;
}

const hostPort =
  /^(?:\[([0-9a-fA-F:.%]+)\]|((?:[0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F.%]+|[^[\]:/\s]*)):(\d{1,5})$/;
const listenerName = /^([A-Za-z][A-Za-z0-9_-]*):\/\/(.*)$/;

/** Accepts `127.0.0.1:9092`, `[::1]:9092`, `fd00::1:9092` and `:9092`. */
export function parseHostPort(text: string): HostPort | undefined {
  const match = hostPort.exec(text.trim());
  if (match === null) return undefined;
  const port = Number(match[3]);
  return port > 65_535 ? undefined : { host: match[1] ?? match[2] ?? '', port };
}

/** Parses the items of the list `key`. Names are converted to upper case, as Kafka compares them. */
export function parseListeners(key: string, items: readonly string[]): ListenerAddress[] | AddressProblem {
  const listeners: ListenerAddress[] = [];
  for (const item of items) {
    const match = listenerName.exec(item);
    const address = match === null ? undefined : parseHostPort(match[2] ?? '');
    if (match === null || address === undefined) {
      return {
        problem: `Invalid value ${item} for configuration ${key}: it must look like NAME://host:port`,
      };
    }
    const name = (match[1] ?? '').toUpperCase();
    if (listeners.some((other) => other.name === name)) {
      return { problem: `Invalid value ${item} for configuration ${key}: the name ${name} appears twice` };
    }
    if (
      address.port !== 0 &&
      listeners.some((other) => other.port === address.port && other.host === address.host)
    ) {
      return { problem: `Invalid value ${item} for configuration ${key}: the address appears twice` };
    }
    listeners.push({ name, ...address });
  }
  return listeners;
}

/** True for a host that means all addresses of a machine. Nobody can connect to it. */
export const isWildcard = (host: string): boolean => host === '' || host === '0.0.0.0' || host === '::';

/** Validates the advertised addresses against the listeners. */
export function advertisedProblem(
  advertised: readonly ListenerAddress[],
  listeners: readonly ListenerAddress[],
): string | undefined {
  for (const { name, host, port } of advertised) {
    const shown = `${name}://${host}:${port}`;
    const invalid = `Invalid value ${shown} for configuration advertised.listeners`;
    if (!listeners.some((listener) => listener.name === name))
      return `${invalid}: there is no listener ${name}`;
    if (isWildcard(host)) return `${invalid}: clients need a host to connect to`;
    if (port === 0) return `${invalid}: clients need a port to connect to`;
  }
  return undefined;
}
