/** The output of `kafka-consumer-groups --describe`. */
import type { Cluster } from '../../client/cluster.ts';
import { describeGroup, type GroupDescription } from '../../client/groups/group-description.ts';
import { committedOffsets } from '../../client/groups/group-offsets.ts';
import { placesOf } from '../group/group-state.ts';
import { TopicLogs } from '../group/topic-logs.ts';
import { printErrorLine, printLine, printRows, type ToolRow } from './tool.ts';

export const columnWidth = (rows: readonly ToolRow[], column: number, min = 15): number =>
  rows.reduce((width, row) => Math.max(width, String(row[column]).length), min);

export function printGroupError(message: string): void {
  printLine();
  printLine(`Error: ${message}`);
}

async function printOffsets(cluster: Cluster, group: GroupDescription): Promise<void> {
  const logs = new TopicLogs(cluster);
  const rows: ToolRow[] = [];
  for (const { topic, partition, committed, member } of placesOf(
    group,
    await committedOffsets(cluster, group.groupId),
  )) {
    const end = (await logs.of(topic))?.logs.get(partition)?.end;
    const lag =
      end === undefined || committed === undefined ? undefined : BigInt(end) - BigInt(committed.offset);
    const cells = [
      group.groupId,
      topic,
      partition,
      committed?.offset,
      end,
      lag,
      member?.memberId,
      member?.host,
      member?.clientId,
    ];
    rows.push(cells.map((cell) => String(cell ?? '-')));
  }
  if (rows.length === 0) return;
  const width = (column: number): number => columnWidth(rows, column);
  printLine();
  printRows(
    [width(0), width(1), 10, 15, 15, 15, width(6), width(7)],
    [
      [
        'GROUP',
        'TOPIC',
        'PARTITION',
        'CURRENT-OFFSET',
        'LOG-END-OFFSET',
        'LAG',
        'CONSUMER-ID',
        'HOST',
        'CLIENT-ID',
      ],
      ...rows,
    ],
  );
}

function printMembers({ groupId, members }: GroupDescription): void {
  const rows = members.map(({ memberId, instanceId, host, clientId, assignment = [] }) => [
    groupId,
    memberId,
    instanceId ?? '',
    host,
    clientId,
    assignment.flatMap(({ partitions }) => partitions).length,
    '',
  ]);
  const header = ['GROUP', 'CONSUMER-ID', 'GROUP-INSTANCE-ID', 'HOST', 'CLIENT-ID', '#PARTITIONS', ''];
  const widths = [15, 15, 17, 15, 15, 15].map((min, column) => columnWidth(rows, column, min));
  const hasInstances = members.some(({ instanceId }) => instanceId !== null);
  const shown = <Cell>(row: Cell[]): Cell[] => (hasInstances ? row : row.toSpliced(2, 1));
  printLine();
  printRows(shown(widths), [header, ...rows].map(shown));
}

async function printState(cluster: Cluster, group: GroupDescription): Promise<void> {
  const { address } = await cluster.node(group.coordinator);
  const row = [
    group.groupId,
    `${address}  (${group.coordinator})`,
    group.protocol ?? '-',
    group.state,
    group.members.length,
  ];
  printLine();
  printRows(
    [columnWidth([row], 0), columnWidth([row], 1, 25), 20, 20],
    [['GROUP', 'COORDINATOR (ID)', 'ASSIGNMENT-STRATEGY', 'STATE', '#MEMBERS'], row],
  );
}

export async function printGroup(
  cluster: Cluster,
  groupId: string,
  view: 'offsets' | 'members' | 'state',
): Promise<void> {
  const group = await describeGroup(cluster, groupId);
  if (group.state !== 'Stable') {
    printErrorLine('');
    printErrorLine(
      group.state === 'Empty'
        ? `Consumer group '${groupId}' has no active members.`
        : `Warning: Consumer group '${groupId}' is rebalancing.`,
    );
  }
  if (view === 'members') printMembers(group);
  else await (view === 'state' ? printState : printOffsets)(cluster, group);
}
