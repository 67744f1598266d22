/** Installs the S3 servers into the cache. */
import { installGarage } from './garage.ts';
import { installSeaweedFs } from './seaweedfs.ts';

await Promise.all([installSeaweedFs(), installGarage()]);
