// The identity of a client, as in Kafka: a type and a name, such as `User:alice`. Access rules and quotas refer to it.

export interface Principal {
  readonly type: string;
  readonly name: string;
}

export const userPrincipal = (name: string): Principal => ({ type: 'User', name });

/** The principal of a connection without authentication. */
export const anonymous: Principal = userPrincipal('ANONYMOUS');

export const principalText = ({ type, name }: Principal): string => `${type}:${name}`;
