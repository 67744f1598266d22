/** The raw client on one socket. `connection` also sends invalid frames, and can stop reading. */
import { systemTimers } from '../../../common/os/timers.ts';
import { WireConnection } from './connection.ts';
import { RawClient } from './raw-client.ts';

export class WireClient extends RawClient {
  readonly bootstrap: string;
  readonly connection: WireConnection;

  private constructor(bootstrap: string, connection: WireConnection) {
    super((api, version, request) => connection.request(api, version, request), systemTimers);
    this.bootstrap = bootstrap;
    this.connection = connection;
  }

  static async connect(bootstrap: string): Promise<WireClient> {
    return new WireClient(bootstrap, await WireConnection.connect(bootstrap));
  }

  close(): Promise<void> {
    return this.connection.close();
  }
}
