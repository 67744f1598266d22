/** `kafka-consumer-groups`. As in Kafka, a failure is printed to stdout, and only wrong usage has the exit code 1. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { deleteOffsets } from '../../client/groups/group-offsets.ts';
import { deleteGroup, type GroupListing, listGroups } from '../../client/groups/groups.ts';
import { explain, UsageError } from '../terminal/failure.ts';
import { connectionFlags, toolSettings, withBrokers } from './connection.ts';
import type { Flags } from './flags.ts';
import { columnWidth, printGroup, printGroupError } from './group-tables.ts';
import { exceptionText, javaMessage } from './java-errors.ts';
import { chosenTopics, offsetReset, resetFlags } from './offset-reset.ts';
import { type KafkaTool, printErrorLine, printLine, printRows } from './tool.ts';

const groupFlags = {
  ...connectionFlags,
  timeout: 'MS',
  list: '',
  describe: '',
  delete: '',
  'reset-offsets': '',
  'delete-offsets': '',
  group: 'ID',
  'all-groups': '',
  offsets: '',
  members: '',
  state: '[STATE,...]',
  type: '[TYPE,...]',
  ...resetFlags,
} as const;

type GroupFlags = Flags<keyof typeof groupFlags>;
type GroupAction = (cluster: Cluster) => Promise<void>;

const states = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
];

const consumerGroups = async (cluster: Cluster): Promise<GroupListing[]> =>
  (await listGroups(cluster)).filter(
    ({ protocolType }) => protocolType === '' || protocolType === 'consumer',
  );

function chosenGroups(flags: GroupFlags): (cluster: Cluster) => Promise<readonly string[]> {
  if (flags.choice(['group', 'all-groups']) === undefined)
    throw new UsageError('Give --group or --all-groups');
  return async (cluster) =>
    flags.has('group')
      ? [...new Set(flags.all('group'))].sort()
      : (await consumerGroups(cluster)).map(({ groupId }) => groupId);
}

/** Returns a test for the values that a flag lists. Without values, all pass. */
function filterOf(
  flags: GroupFlags,
  name: 'state' | 'type',
  valid: readonly string[],
): (value: string) => boolean {
  const words = (flags.text(name) || undefined)?.split(',').map((word) => word.trim().toLowerCase());
  if (words?.some((word) => !valid.some((one) => one.toLowerCase() === word)) === true)
    throw new UsageError(`--${name} takes ${valid.join(', ')}`);
  return (value) => words?.includes(value.toLowerCase()) ?? true;
}

function list(flags: GroupFlags): GroupAction {
  const hasState = filterOf(flags, 'state', states);
  const hasType = filterOf(flags, 'type', ['Classic', 'Consumer']);
  const isShown = [true, flags.has('type'), flags.has('state')];
  return async (cluster) => {
    const groups = (await consumerGroups(cluster)).filter(
      ({ state, type }) => hasState(state) && hasType(type),
    );
    const rows = groups.map(({ groupId, type, state }) => [
      groupId,
      type.charAt(0).toUpperCase() + type.slice(1),
      state,
    ]);
    const columns = (row: readonly string[]): string[] => row.filter((_, at) => isShown[at]);
    if (!flags.has('type') && !flags.has('state')) printRows([], rows.map(columns));
    else printRows([columnWidth(rows, 0) + 10, 20, 20], [['GROUP', 'TYPE', 'STATE'], ...rows].map(columns));
  };
}

function describe(flags: GroupFlags): GroupAction {
  const groupsOf = chosenGroups(flags);
  const view = flags.choice(['offsets', 'members', 'state']) ?? 'offsets';
  return async (cluster) => {
    for (const groupId of await groupsOf(cluster)) await printGroup(cluster, groupId, view);
  };
}

function apiErrorOf(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}

function remove(flags: GroupFlags): GroupAction {
  const groupsOf = chosenGroups(flags);
  return async (cluster) => {
    const deleted: string[] = [];
    const failures: string[] = [];
    for (const groupId of await groupsOf(cluster)) {
      const error = await deleteGroup(cluster, groupId).catch(apiErrorOf);
      if (error === undefined) deleted.push(`'${groupId}'`);
      else failures.push(`* Group '${groupId}' could not be deleted due to: ${exceptionText(error)}`);
    }
    if (failures.length === 0) {
      printLine(`Deletion of requested consumer groups (${deleted.join(', ')}) was successful.`);
      return;
    }
    printGroupError('Deletion of some consumer groups failed:');
    for (const line of failures) printLine(line);
    if (deleted.length === 0) return;
    printLine();
    printLine(`These consumer groups were deleted successfully: ${deleted.join(', ')}`);
  };
}

function removeOffsets(flags: GroupFlags): GroupAction {
  const groupId = flags.required('group');
  const topics = chosenTopics(flags.has('topic') ? flags.all('topic') : [flags.required('topic')]);
  return async (cluster) => {
    const rows: [string, number, string][] = [];
    let failure: string | undefined;
    for (const { topic, partitions: chosen } of topics) {
      const partitions = chosen ?? (await cluster.route(topic)).partitions.map(({ partition }) => partition);
      const result = await deleteOffsets(cluster, groupId, { topic, partitions }).catch(apiErrorOf);
      for (const partition of partitions) {
        const code =
          result instanceof ApiError
            ? result.code
            : (result.get(partition) ?? errorCode.UNKNOWN_SERVER_ERROR);
        const error = code === errorCode.NONE ? undefined : new ApiError(code, `${topic}-${partition}`);
        rows.push([topic, partition, error === undefined ? 'Successful' : `Error: ${exceptionText(error)}`]);
        if (error !== undefined)
          failure ??=
            result instanceof ApiError
              ? javaMessage(result)
              : 'Encountered some partition-level error, see the follow-up details.';
      }
    }
    if (failure === undefined) printLine(`Request succeeded for deleting offsets from group ${groupId}.`);
    else printGroupError(failure);
    printLine();
    printRows([columnWidth(rows, 0), 10, 15], [['TOPIC', 'PARTITION', 'STATUS'], ...rows]);
  };
}

function reset(flags: GroupFlags): GroupAction {
  const groupsOf = chosenGroups(flags);
  const run = offsetReset(flags);
  return async (cluster) => run(cluster, await groupsOf(cluster));
}

const actions = { list, describe, delete: remove, 'reset-offsets': reset, 'delete-offsets': removeOffsets };

export const tool: KafkaTool = {
  summary: 'lists, describes and deletes consumer groups, and resets their offsets',
  flags: groupFlags,
  missing: ['verbose', 'validate-regex'],
  async run(flags: GroupFlags) {
    const name = flags.action(['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']);
    if (name === 'delete' && flags.has('topic'))
      throw new UsageError('--delete deletes whole groups; --delete-offsets deletes the offsets of a topic');
    flags.onlyWith(['reset-offsets'], ['dry-run']);
    const action = actions[name](flags);
    try {
      await withBrokers(toolSettings(flags), action, flags.integer('timeout') ?? 30_000);
    } catch (error) {
      if (error instanceof UsageError || explain(error) === undefined || 'syscall' in (error as Error))
        throw error;
      printGroupError(`Executing consumer group command failed due to ${exceptionText(error as Error)}`);
      printErrorLine(exceptionText(error as Error));
    }
    return 0;
  },
};
