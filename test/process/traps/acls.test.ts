/**
 * ACL requests to a broker without an authorizer. In every version the response is SECURITY_DISABLED, so that tools which read ACLs
 * along the way (MirrorMaker, consoles, Terraform providers) continue.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  createAclsApi,
  createAclsRequest,
  createAclsRequestCreation,
} from '../../../common/protocol/generated/create-acls.ts';
import {
  deleteAclsApi,
  deleteAclsRequest,
  deleteAclsRequestFilter,
} from '../../../common/protocol/generated/delete-acls.ts';
import { describeAclsApi, describeAclsRequest } from '../../../common/protocol/generated/describe-acls.ts';
import { brokerOfFile } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile();
const refusal = { errorCode: errorCode.SECURITY_DISABLED, errorMessage: 'No Authorizer is configured.' };
const askedFor = { ...refusal, errorMessage: 'No Authorizer is configured on the broker' };
/** Matches any ACL on any topic. */
const filter = { resourceTypeFilter: 2, patternTypeFilter: 1, operation: 1, permissionType: 1 };
const rule = {
  resourceType: 2,
  resourceName: 'orders',
  principal: 'User:ada',
  host: '*',
  operation: 3,
  permissionType: 3,
};
const versions = [1, 2, 3];

test('answers DescribeAcls with SECURITY_DISABLED', async () => {
  for (const version of versions) {
    const request = describeAclsRequest({ ...filter, resourceNameFilter: null });
    const answer = await broker().client.connection.request(describeAclsApi, version, request);
    const { errorCode: code, errorMessage, resources } = answer;
    assert.deepEqual(
      { errorCode: code, errorMessage, resources },
      { ...askedFor, resources: [] },
      `v${version}`,
    );
  }
});

test('answers CreateAcls with SECURITY_DISABLED for each ACL', async () => {
  for (const version of versions) {
    const creations = ['orders', 'invoices'].map((resourceName) =>
      createAclsRequestCreation({ ...rule, resourceName }),
    );
    const request = createAclsRequest({ creations });
    const { results } = await broker().client.connection.request(createAclsApi, version, request);
    assert.deepEqual(results, [refusal, refusal], `v${version}`);
  }
});

test('answers DeleteAcls with SECURITY_DISABLED for each filter', async () => {
  for (const version of versions) {
    const request = deleteAclsRequest({
      filters: [deleteAclsRequestFilter({ ...filter, resourceNameFilter: null })],
    });
    const { filterResults } = await broker().client.connection.request(deleteAclsApi, version, request);
    assert.deepEqual(filterResults, [{ ...refusal, matchingAcls: [] }], `v${version}`);
  }
});
