/** Line icons on a grid of 24 units. They are decoration: text or a label says the same. */
import type { JSX } from 'preact';

const circle = 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0';
const paths = {
  overview: 'M3 12h4l3-7 4 14 3-7h4',
  topic: 'M4 6h16M4 12h11M4 18h14',
  group:
    'M5 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0M2 20a6.5 5.5 0 0 1 13 0M16 5a3.5 3.5 0 0 1 0 6M18 15q4 1 4 5',
  client: 'M9 3v5M15 3v5M6 8h12v4a6 6 0 0 1-12 0zM12 18v3',
  broker: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01',
  schema: 'M9 4Q6 4 6 7v2q0 3-3 3 3 0 3 3v2q0 3 3 3M15 4q3 0 3 3v2q0 3 3 3-3 0-3 3v2q0 3-3 3',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  search: 'M4 10.5a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0M15.5 15.5 20 20',
  zoomOut: 'M4 10.5a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0M15.5 15.5 20 20M8 10.5h5',
  plus: 'M12 5v14M5 12h14',
  close: 'M6 6l12 12M18 6 6 18',
  check: 'M5 13l4 4L19 7',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  cut: 'M3 6a3 3 0 1 0 6 0a3 3 0 1 0-6 0M3 18a3 3 0 1 0 6 0a3 3 0 1 0-6 0M8.2 8.2 20 20M8.2 15.8 20 4',
  edit: 'M4 20l1-5L16 4l4 4L9 19zM14 6l4 4',
  download: 'M12 4v11M7 11l5 5 5-5M5 20h14',
  send: 'M21 3 3 10l7 4 4 7zM10 14 21 3',
  refresh: 'M20 4v5h-5M19.5 9A8 8 0 1 0 20 13',
  undo: 'M8 4 4 8l4 4M4 8h10a6 6 0 0 1 0 12H9',
  play: 'M7 5v14l12-7z',
  pause: 'M8 5v14M16 5v14',
  up: 'M6 15l6-6 6 6',
  down: 'M6 9l6 6 6-6',
  left: 'M15 6l-6 6 6 6',
  right: 'M9 6l6 6-6 6',
  menu: 'M4 6h16M4 12h16M4 18h16',
  exit: 'M10 4H5v16h5M10 12h10M16 8l4 4-4 4',
  clock: `${circle}M12 7v5l3 2`,
  info: `${circle}M12 11v5M12 8h.01`,
  good: `${circle}M8 12l3 3 5-6`,
  warn: 'M12 3 2 20h20zM12 10v4M12 17h.01',
  bad: `${circle}M12 8v5M12 16h.01`,
  empty: 'M3 13l3-8h12l3 8v6H3zM3 13h5l1 3h6l1-3h5',
  system: 'M3 5h18v11H3zM9 20h6M12 16v4',
  light:
    'M8 12a4 4 0 1 0 8 0a4 4 0 1 0-8 0M12 2v2M12 20v2M2 12h2M20 12h2M5 5l1 1M18 18l1 1M5 19l1-1M18 6l1-1',
  dark: 'M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10',
  waves: 'M5 9c5-5 9 5 14 0M5 15c5-5 9 5 14 0',
};

export type IconName = keyof typeof paths;

export const Icon = ({ name }: { name: IconName }): JSX.Element => (
  <svg class="icon" data-icon={name} viewBox="0 0 24 24" aria-hidden="true">
    <path d={paths[name]} />
  </svg>
);

export const Logo = (): JSX.Element => (
  <span class="logo">
    <Icon name="waves" />
    Caudal
  </span>
);
