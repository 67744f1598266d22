/** All resources of the API. */
import { clusterRoutes } from './cluster.ts';
import type { Routes } from './http/routes.ts';

export type Resource = (routes: Routes) => void;

export const resources: readonly Resource[] = [
  // One line for each resource.
  clusterRoutes,
];
