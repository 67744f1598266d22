/**
 * Faults of the machine: the only errors after which the runner repeats a test file (scripts/tests/test-results.ts). The code that can tell
 * the cause throws them. Every other error fails the run, also one that only wraps a fault.
 *
 * A wait for acknowledged records never throws one. If it ends without them, the result is wrong, however busy the machine is.
 */
import os from 'node:os';

export type FaultName = 'port in use' | 'foreign program did not start' | 'timeout';

/** A usual run keeps each processor busy with a few threads. With this load, a thread gets less than a fifth of a processor. */
export const overloadPerProcessor = 5;

/** The threads that ran or waited for a processor or the disk, per processor. It is the kernel's average of the last minute. */
export const loadPerProcessor = (): number => os.loadavg()[0]! / os.cpus().length;

export class MachineFault extends Error {
  override readonly name = 'MachineFault';
  /** Errors lose their class between the process of a test and the runner, but keep their fields. */
  readonly code = 'MACHINE_FAULT';
  readonly fault: FaultName;
  /** Measured when the fault is thrown, so it describes the wait that has just ended. */
  readonly loadPerProcessor: number = loadPerProcessor();

  constructor(fault: FaultName, message: string, options?: ErrorOptions) {
    super(message, options);
    this.fault = fault;
  }
}
