// The sources that `caudal mirror import-users` cannot read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readUsers } from './import-users.ts';

test('the folder of a broker with ZooKeeper and the address of ZooKeeper get the command that saves the users', async () => {
  const message = /`kafka-configs\.sh --zookeeper HOST:PORT --describe --entity-type users > users\.txt`/;
  for (const path of [import.meta.dirname, 'zookeeper:2181', 'zk-1:2181,zk-2:2181/kafka'])
    await assert.rejects(readUsers(path), { name: 'CommandError', message }, path);
});
