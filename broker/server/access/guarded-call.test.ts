// The changes of a large request reach the audit log in slices.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  deleteGroupsApi,
  deleteGroupsResponse,
  deleteGroupsResponseResult,
} from '../../../common/protocol/generated/delete-groups.ts';
import { encodeRequest, Endpoint } from '../../../test/support/server/endpoint.ts';
import { plainPolicy } from '../../../test/support/route-policies.ts';
import { route } from '../route.ts';
import { Authorizer } from './authorizer.ts';

for (const closes of [false, true])
  test(`each of 300 changes is audited ${closes ? 'although the client closes' : 'before the response'}`, async () => {
    const endpoint = new Endpoint({ routes: [] });
    const groupsNames = Array.from({ length: 300 }, (_, at) => `g${at}`);
    const deletion = route(deleteGroupsApi, {
      ...plainPolicy,
      guard: (guards) => guards.deleteGroups,
      handle: () =>
        deleteGroupsResponse({
          results: groupsNames.map((groupId) => deleteGroupsResponseResult({ groupId })),
        }),
      failure: () => undefined,
    });
    const authorizer = new Authorizer(
      { superUsers: 'User:ANONYMOUS', allowEveryoneIfNoAclFound: false },
      endpoint,
    );
    endpoint.services.dispatcher.add([authorizer.guard(deletion)]);
    const { stream, connection } = endpoint.connect();
    stream.deliver(
      encodeRequest({ api: deleteGroupsApi, version: 2, correlationId: 1, body: { groupsNames } }),
    );
    assert.ok(endpoint.logger.lines.length < groupsNames.length);
    if (closes) connection.onClose();
    await endpoint.timers.run({ until: () => stream.writes > 0 });
    assert.deepEqual(
      endpoint.logger.lines.map(({ fields }) => fields['resource']),
      groupsNames.map((name) => `Group:${name}`),
    );
    assert.equal(stream.writes, closes ? 0 : 1);
  });
