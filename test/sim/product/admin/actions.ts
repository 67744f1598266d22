/** All that the administrator can do. A new feature of the product adds its actions here. */
import { loseLeader } from '../setup.ts';
import type { Action } from './desk.ts';
import { loseLeaderAndElect } from './elections.ts';
import { deleteQueue, refuseLetters, resetGroup, resetQueue } from './group-changes.ts';
import { restoreNewest, restoreOlder, takePoint } from './restores.ts';
import {
  addPartitions,
  changePolicy,
  changeTiering,
  deleteOldRecords,
  foldPartitions,
} from './topic-changes.ts';
import { deleteAndGoOn } from './topic-lives.ts';
import { restoreOneTopic } from './topic-restores.ts';

export const actions: Readonly<Record<string, Action>> = {
  'add partitions': addPartitions,
  fold: foldPartitions,
  'change tiering': changeTiering,
  'change policy': changePolicy,
  'delete records': deleteOldRecords,
  'delete a topic': deleteAndGoOn,
  'reset the group': resetGroup,
  'reset the queue': resetQueue,
  'delete the queue': deleteQueue,
  'refuse letters': refuseLetters,
  'take a point': takePoint,
  [loseLeader]: loseLeaderAndElect,
  'restore the newest point': restoreNewest,
  'restore an older point': restoreOlder,
  'restore a topic': restoreOneTopic,
};
