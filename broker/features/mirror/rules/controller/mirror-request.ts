// AlterMirror: passes a request to the decision of its action. A request that is sent again changes nothing more.

import { type MirrorImage, mirrorNamed } from '../../../../core/metadata/feature-records/mirrors.ts';
import { decideCutPlan, decideCuts, decideFence } from './cut/cut-decisions.ts';
import { accepted, type MirrorDecision, type MirrorOrder, refused } from './mirror-decision.ts';
import { decidePause, decidePromotion, decideResume, decideStop } from './mirror-phases.ts';
import { decideAlteration, decideCreation, decideDeletion, decideStart } from './mirror-setup.ts';

type MirrorAction = (order: MirrorOrder, mirror: MirrorImage) => MirrorDecision;

/** The actions on a mirror that exists. */
const actions: ReadonlyMap<string, MirrorAction> = new Map([
  ['alter', decideAlteration],
  ['start', decideStart],
  ['pause', decidePause],
  ['resume', decideResume],
  ['promote', decidePromotion],
  ['stop', decideStop],
  ['delete', decideDeletion],
  ['plan-failback', decideCutPlan],
  ['fence', decideFence],
  ['fail-back', decideCuts],
  ['plan-recovery', decideCutPlan],
  ['recover', decideCuts],
]);

const legalName = /^[a-zA-Z0-9][a-zA-Z0-9._-]{0,248}$/;

export function decideMirrorRequest(order: MirrorOrder): MirrorDecision {
  const { records, response } = decide(order);
  return { records: order.request.validateOnly ? [] : records, response };
}

function decide(order: MirrorOrder): MirrorDecision {
  const { name, action, configs, topics } = order.request;
  if (!legalName.test(name)) {
    const rule = "1 to 249 ASCII letters, digits, '.', '_' or '-', and begins with a letter or a digit";
    return refused('INVALID_REQUEST', `The name of a mirror has ${rule}.`);
  }
  const decideAction = actions.get(action);
  if (decideAction === undefined && action !== 'create')
    return refused('INVALID_REQUEST', `The action must be one of create, ${[...actions.keys()].join(', ')}.`);
  const hasSettings = action === 'create' || action === 'alter';
  if (!hasSettings && configs.length > 0) return refused('INVALID_REQUEST', `${action} takes no settings.`);
  if ((hasSettings || action === 'delete') && topics.length > 0)
    return refused('INVALID_REQUEST', `${action} takes no list of topics.`);
  const mirror = mirrorNamed(order.image, name);
  if (decideAction === undefined) return decideCreation(order, mirror);
  if (mirror !== undefined) return decideAction(order, mirror);
  // The client repeats a deletion whose response was lost.
  return action === 'delete' ? accepted([]) : refused('RESOURCE_NOT_FOUND', `There is no mirror ${name}.`);
}
