/** Takes the routes of `routes.ts` apart, for the server and the page. */
import type { ApiRoutes } from './routes.ts';

/** The names of the routes with one kind of answer. Tests of the server have a `Table` of their own. */
export type RouteWith<Answer extends 'response' | 'line' | 'file', Table = ApiRoutes> = {
  [Name in keyof Table & string]: Answer extends keyof Table[Name] ? Name : never;
}[keyof Table & string];

/** `'topic' | 'offset'` for the path `/topics/:topic/records/:offset`. */
export type ParameterIn<Path> = Path extends `${string}/:${infer Rest}`
  ? Rest extends `${infer Name}/${infer Tail}`
    ? Name | ParameterIn<`/${Tail}`>
    : Rest
  : never;

/** A partition is the only number in a path. Offsets are strings, because they have 64 bits. */
export type PathParams<Name> = {
  readonly [Parameter in ParameterIn<Name>]: Parameter extends 'partition' ? number : string;
};

/** The type of one part of a route, such as its `body`. It is `undefined` if the route lacks that part. */
export type PartOf<Route, Part extends string> = Part extends keyof Route ? Route[Part] : undefined;

export function methodAndPath(name: string): { method: string; path: string } {
  const space = name.indexOf(' ');
  return { method: name.slice(0, space), path: name.slice(space + 1) };
}
