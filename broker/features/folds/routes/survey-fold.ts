// SurveyFold (key 1023), version 0. The active controller asks the leaders of a topic whether the phase of its fold may end.

import type { Folds } from '../folds.ts';
import { surveyFoldApi, surveyFoldResponse } from '../../../../common/protocol/generated/survey-fold.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const surveyFoldRoute = (folds: Folds): AnyRoute =>
  route(surveyFoldApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => folds.work?.survey(request) ?? surveyFoldResponse(),
    failure: (_, errorCode) => surveyFoldResponse({ errorCode }),
  });
