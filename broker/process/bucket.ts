// The port of the bucket, made from its settings. The S3 client is loaded at the first call, so that it delays no start.

import { type ObjectStore, ObjectStoreError } from '../../common/port/object-store.ts';
import { ConfigError } from '../config.ts';
import type { BrokerConfig } from '../core/config/config-tables.ts';
import { bucketProblems, type BucketSettings, locationOf } from '../os/s3-location.ts';

export const bucketSettingsOf = (config: BrokerConfig): BucketSettings => ({
  url: config.caudalRemoteUrl,
  endpoint: config.caudalRemoteEndpoint,
  region: config.caudalRemoteRegion,
  credentials: config.caudalRemoteCredentials,
  addressingStyle: config.caudalRemoteAddressingStyle,
});

/** Returns undefined if the settings name no origin of a clone. Throws ConfigError. */
export function cloneOriginSettingsOf(config: BrokerConfig): BucketSettings | undefined {
  if (config.caudalRemoteCloneUrl === '') return undefined;
  const own = bucketSettingsOf(config);
  const source = {
    ...own,
    url: config.caudalRemoteCloneUrl,
    endpoint: config.caudalRemoteCloneEndpoint || own.endpoint,
    region: config.caudalRemoteCloneRegion || own.region,
    credentials: config.caudalRemoteCloneCredentials || own.credentials,
  };
  const problems = bucketProblems(source).map((text) =>
    text.replaceAll(/caudal\.remote\.(?!addressing)/g, 'caudal.remote.clone.'),
  );
  const folderOf = ({ endpoint, url }: BucketSettings): string => `${endpoint} ${url.replace(/\/?$/, '/')}`;
  if (folderOf(own).startsWith(folderOf(source)))
    problems.push(
      'caudal.remote.url is inside of caudal.remote.clone.url; a clone needs a prefix of its own',
    );
  if (problems.length > 0) throw new ConfigError(problems);
  return source;
}

/** Throws ConfigError. */
export function checkBucketSettings(settings: BucketSettings): void {
  const problems = bucketProblems(settings);
  if (problems.length > 0) throw new ConfigError(problems);
}

/** Throws ConfigError. It neither reads the credentials nor connects: their problems are errors of the calls. */
export function openBucket(settings: BucketSettings): ObjectStore {
  if (settings.url === '') throw new ConfigError(['caudal.remote.url must name a bucket']);
  checkBucketSettings(settings);
  let store: ObjectStore | undefined;
  let isClosed = false;
  const loaded = async (): Promise<ObjectStore> => {
    if (store !== undefined) return store;
    const { S3Store } = await import('../os/s3.ts');
    (await import('../../common/os/tls/peer-certificate.ts')).avoidCertificateCrash();
    if (isClosed) throw new ObjectStoreError('unavailable', 'the client of the bucket is closed');
    return (store ??= new S3Store(locationOf(settings)));
  };
  return {
    put: async (key, parts, crc32c) => (await loaded()).put(key, parts, crc32c),
    get: async (key, position, into) => (await loaded()).get(key, position, into),
    list: async (query) => (await loaded()).list(query),
    delete: async (key) => (await loaded()).delete(key),
    close: () => {
      isClosed = true;
      store?.close();
    },
  };
}
