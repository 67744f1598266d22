/** One broker for all cases of a file. Its bystanders are checked after each case. */
import { after, afterEach, before } from 'node:test';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { addBystanders, bystanderSettings } from './bystanders.ts';
import { inImage } from './section.ts';

export function shareBroker(
  settings: Readonly<Record<string, string>>,
  use: (broker: CaudalPeer) => void,
): void {
  let started: CaudalPeer | undefined;
  let check: (() => Promise<void>) | undefined;
  before(async () => {
    const broker = await startCaudal({
      settings: { ...(await bystanderSettings()), ...settings },
      program: inImage(),
    });
    started = broker;
    use(broker);
    check = await addBystanders(() => [broker]);
  });
  afterEach(() => check?.());
  after(() => started?.remove());
}
