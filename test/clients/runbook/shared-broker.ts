/** One broker for all cases of a file. Its bystanders are checked after each case. */
import { after, afterEach, before } from 'node:test';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { skipWithoutGarage, startGarage } from '../../support/programs/s3/garage.ts';
import { addBystanders } from './bystanders.ts';
import { inImage } from './section.ts';

/** On a machine without an S3 server, there is no tiered bystander. */
export function shareBroker(
  settings: Readonly<Record<string, string>>,
  use: (broker: CaudalPeer) => void,
): void {
  const started: { remove(): Promise<unknown> }[] = [];
  let check: (() => Promise<void>) | undefined;
  before(async () => {
    const server = (await skipWithoutGarage()) === false ? await startGarage() : undefined;
    if (server !== undefined) started.push(server);
    const bucket = await server?.newBucket();
    const broker = await startCaudal({ settings: { ...settings, ...bucket?.settings }, program: inImage() });
    started.unshift(broker);
    use(broker);
    check = await addBystanders(() => [broker], { hasBucket: bucket !== undefined });
  });
  afterEach(() => check?.());
  after(async () => {
    for (const program of started) await program.remove();
  });
}
