/** All pages. The first one whose path matches is shown. The navigation has the sections that have a page. */
import type { Page } from './shell/router.tsx';

export const pages: readonly Page[] = [
  // One line for each page.
  { path: '/brokers', section: 'Brokers', load: () => import('./pages/brokers/brokers.tsx') },
  { path: '/brokers/:broker', section: 'Brokers', load: () => import('./pages/brokers/broker.tsx') },
  { path: '/access', section: 'Access', load: () => import('./pages/access/check.tsx') },
  { path: '/access/rules', section: 'Access', load: () => import('./pages/access/rules.tsx') },
  { path: '/access/users', section: 'Access', load: () => import('./pages/access/users.tsx') },
  { path: '/access/quotas', section: 'Access', load: () => import('./pages/access/quotas.tsx') },
  { path: '/topics', section: 'Topics', load: () => import('./pages/topics/list.tsx') },
  { path: '/deleted-topics', section: 'Topics', load: () => import('./pages/topics/deleted.tsx') },
  { path: '/kept-records', section: 'Topics', load: () => import('./pages/kept/kept.tsx') },
  { path: '/topics/:topic', section: 'Topics', load: () => import('./pages/timeline/timeline.tsx') },
  {
    path: '/topics/:topic/partitions',
    section: 'Topics',
    load: () => import('./pages/topics/partitions.tsx'),
  },
  { path: '/topics/:topic/groups', section: 'Topics', load: () => import('./pages/topics/readers.tsx') },
  { path: '/topics/:topic/settings', section: 'Topics', load: () => import('./pages/topics/settings.tsx') },
  { path: '/topics/:topic/records', section: 'Topics', load: () => import('./pages/records/records.tsx') },
  { path: '/topics/:topic/schemas', section: 'Topics', load: () => import('./pages/schemas/topic.tsx') },
  { path: '/schemas', section: 'Schemas', load: () => import('./pages/schemas/list.tsx') },
  { path: '/schemas/:subject', section: 'Schemas', load: () => import('./pages/schemas/subject.tsx') },
  { path: '/schema-ids/:id', section: 'Schemas', load: () => import('./pages/schemas/by-id.tsx') },
  { path: '/', section: 'Overview', load: () => import('./pages/overview/overview.tsx') },
  { path: '/groups', section: 'Groups', load: () => import('./pages/groups/groups.tsx') },
  { path: '/groups/:group', section: 'Groups', load: () => import('./pages/groups/group.tsx') },
  { path: '/clients', section: 'Clients', load: () => import('./pages/clients/list.tsx') },
  { path: '/clients/:client', section: 'Clients', load: () => import('./pages/clients/client.tsx') },
  { path: '/topics/:topic/clients', section: 'Topics', load: () => import('./pages/clients/topic.tsx') },
  { path: '/mirrors', section: 'Mirrors', load: () => import('./pages/mirrors/list.tsx') },
  { path: '/mirrors/:mirror', section: 'Mirrors', load: () => import('./pages/mirrors/mirror.tsx') },
];
