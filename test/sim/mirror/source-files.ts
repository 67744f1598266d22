/** For stories in which a mirror has its login in a file of the brokers. */
import { mirrorsIn } from '../../../broker/core/metadata/feature-records/mirrors.ts';
import { setScramCredential } from '../../../client/admin/scram-credentials.ts';
import type { MirrorSide, SideOptions } from './mirror-side.ts';

export const sourceFolder = '/sources';
export const withSourceFolder: string = `caudal.mirror.source.dir=${sourceFolder}`;

/** A second listener of the source cluster, which needs a login. */
export const loginAddress = '10.0.1.1:9094';
export const sourceWithLogins: SideOptions = {
  settings: [
    `listeners=PLAINTEXT://10.0.1.1:9092,CONTROLLER://10.0.1.1:9093,LOGIN://${loginAddress}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms=SCRAM-SHA-512',
  ],
};

/** Sets the password of the user `mirror`. */
export const setPassword = (side: MirrorSide, password: string): Promise<void> =>
  setScramCredential(side.cluster, side.machine(1).ports.cryptography, {
    user: 'mirror',
    mechanism: 'SCRAM-SHA-512',
    password,
  });

/** True if the metadata of the side has this text in a setting now. */
export const storesText = (side: MirrorSide, text: string): boolean =>
  mirrorsIn(side.image).some(({ settings }) => settings.values().some((value) => value.includes(text)));

export function putFile(side: MirrorSide, path: string, text: string): void {
  for (const { disk } of side.machines) {
    disk.makeDirectory(sourceFolder);
    const file = disk.open(path, 'create');
    file.truncate(0);
    file.writeSync([new TextEncoder().encode(text)], 0);
    file.close();
  }
}
