// SurveyMirror (key 1092), version 0. The active controller asks a broker how far its work for one mirror is.

import {
  surveyMirrorApi,
  type SurveyMirrorRequest,
  surveyMirrorResponse,
  type SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

/** `answer` returns undefined while this broker has not loaded the code of mirrors. */
export const surveyMirrorRoute = (
  answer: (request: SurveyMirrorRequest) => SurveyMirrorResponse | undefined,
): AnyRoute =>
  route(surveyMirrorApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => answer(request) ?? surveyMirrorResponse({}),
    failure: (_, errorCode) => surveyMirrorResponse({ errorCode }),
  });
