/** The registry client of franz-go uses each operation of the registry. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCaudal } from '../../../support/caudal.ts';
import { mustRun } from '../../../support/process.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { goProgram } from './drivers.ts';

/** A version is printed as SUBJECT/VERSION=ID. */
const expected = `types: [AVRO PROTOBUF JSON]
create: orders/1=1
register: 2
incompatible: error 409
check: [false true]
refer: a/b c/1=3
referrers: [a/b c/1=3]
look up: orders/1=1
subjects: [a/b c orders]
page: [orders]
versions: [1 2]
schemas: [orders/1=1 orders/2=2]
all: [a/b c/1=3 orders/2=2]
latest: orders/2=2
text of version: true
text of id: true
references of id: [{Order orders 1}]
subjects of id: [orders]
versions of id: [{orders 2}]
usages of id: [orders/2=2]
unknown id: error 40403
text of guid: true
ids of guid: [{. 2}]
global level: BACKWARD
set level: FULL
level: FULL
reset level: <nil>
inherited level: BACKWARD
global mode: READWRITE
set mode: IMPORT
import: old/7=50
reset mode: IMPORT
in a context: 1
contexts: [. .eu]
delete a reference: error 42206
delete a version: <nil>
deleted versions: [2]
remove a version: <nil>
remove a live subject: error 40405
delete a subject: [1]
remove a subject: [1]
delete a context: <nil>
contexts at the end: [.]
`;

const skip = await skipWithout('go', 'cc');
const program = skip === false ? await goProgram('franz') : '';

test('each operation of pkg/sr gets its result', { skip }, async (t) => {
  const broker = await startCaudal({ registry: true });
  t.after(() => broker.remove());
  const { stdout } = await mustRun(program, [broker.registryUrl], { timeoutMs: 300_000 });
  assert.equal(stdout.toString(), expected);
});
