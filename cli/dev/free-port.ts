/**
 * Free ports for brokers that must know their port before they start, and get it again after a restart. The kernel assigns none of
 * these ports to a client connection. Each one is reserved: this process binds the UDP port of the same number until it exits, so no
 * other process with this code takes it.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';

interface PortRange {
  readonly min: number;
  readonly max: number;
}

/** Above the ports of system services, and below the node ports of Kubernetes. */
const preferred: PortRange = { min: 10_000, max: 29_999 };
const portMax = 65_535;
/** Minimum size of the range. Many test files run at the same time. */
const sizeMin = 1_000;

/**
 * Returns the ports outside the range for outgoing connections, which is given in the format of the kernel. Returns `preferred` if
 * too few are left.
 */
export function rangeOutside(clientPorts: string): PortRange {
  const [low = 0, high = 0] = clientPorts.trim().split(/\s+/).map(Number);
  const ranges = [
    { min: preferred.min, max: Math.min(preferred.max, low - 1) },
    { min: Math.max(preferred.min, high + 1), max: preferred.max },
    { min: Math.max(preferred.min, high + 1), max: portMax },
  ];
  return ranges.find(({ min, max }) => max - min >= sizeMin) ?? preferred;
}

function clientPorts(): string {
  try {
    return readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8');
  } catch {
    // Not Linux: the range that IANA gives to clients.
    return '49152 65535';
  }
}

/** Returns an unused port of 127.0.0.1. It stays reserved until this process exits. */
export async function reserveFreePort(): Promise<number> {
  const { min, max } = rangeOutside(clientPorts());
  for (;;) {
    const port = min + Math.floor(Math.random() * (max - min + 1));
    if (await reservePort(port)) return port;
  }
}

/** Returns false if another program uses this port of 127.0.0.1, or has reserved it. */
export const reservePort = async (port: number): Promise<boolean> =>
  (await bindUdpPort(port)) && (await canListen(port));

async function bindUdpPort(port: number): Promise<boolean> {
  const guard = createSocket('udp4');
  try {
    guard.bind({ port, address: '127.0.0.1', exclusive: true });
    await once(guard, 'listening');
    guard.unref();
    return true;
  } catch {
    guard.close();
    return false;
  }
}

/** False if another program uses the port. */
async function canListen(port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ port, host: '127.0.0.1', exclusive: true });
    await once(server, 'listening');
    server.close();
    await once(server, 'close');
    return true;
  } catch {
    return false;
  }
}
