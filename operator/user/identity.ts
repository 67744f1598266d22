/** The names under which the brokers know a User. A resource name has neither `=` nor capitals, so it is no name of a broker or the operator. */
import { principalText, userPrincipal } from '../../common/base/principal.ts';
import type { User } from '../runtime/resources.ts';

/** The name in quotas and in the list of super users. */
export const userNameOf = ({ metadata: { name }, spec }: User): string =>
  spec.authentication.type === 'tls' ? `CN=${name}` : name;

export const principalOf = (user: User): string => principalText(userPrincipal(userNameOf(user)));

/** The last 48 bits of the uid, which are random. So a new User with the same name does not revive the certificates of a deleted one. */
export const certificateIdOf = ({ metadata: { uid = '' } }: User): string => uid.slice(-12);
