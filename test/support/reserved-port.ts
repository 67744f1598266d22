/** Ports for programs that must know their port before they start. Test servers that can bind port 0 do that, and read their address. */
import { reserveFreePort } from '../../cli/dev/free-port.ts';

/** Returns an unused port of 127.0.0.1. No other test and no `caudal dev` takes it until this process exits. */
export const reservePort = (): Promise<number> => reserveFreePort();
