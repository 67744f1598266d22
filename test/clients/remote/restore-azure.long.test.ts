// The story of a restore, on Azurite. The brokers exchange the token of a service account, as on AKS.

import { test } from 'node:test';
import { enterOnlyLoopback } from '../../support/only-loopback.ts';
import { AzureCloud } from '../../support/programs/azure/azure-cloud.ts';
import { installAzurite } from '../../support/programs/azure/azurite.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { BucketFaults } from './bucket-faults.ts';
import { restoreStory } from './restore.contract.ts';

await installAzurite();
const skip = (await skipWithout('kcat')) || (await enterOnlyLoopback());

test('a cluster comes back from Azure through throttling, cut connections and expired tokens', {
  skip,
}, async (context) => {
  const azure = await AzureCloud.start();
  context.after(() => azure.remove());
  const faults = new BucketFaults(azure);
  azure.intercept = ({ method = '', url = '' }, answer) => {
    faults.meet(url.includes('comp=list') ? 'list' : method.toLowerCase(), decodeURIComponent(url), answer);
    return false;
  };
  const bucket = await azure.newBucket({ prefix: 'shop', identity: 'workload' });
  const wrongLogin = { AZURE_CLIENT_ID: '99999999-9999-9999-9999-999999999999' };
  await restoreStory(context, { bucket, wrongLogin, faults });
});
