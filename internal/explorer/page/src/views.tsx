// The views of a target, and the links between them. To add a view, add a line to the table, and import its style
// sheet at the top of main.css.

import type { FunctionComponent } from 'preact';
import { findComparedCluster, type Target } from './api';
import { ChangesScreen } from './changes';
import { CompareScreen } from './compare';
import { LeasesScreen } from './leases';
import { OverviewScreen } from './overview';
import { href, type Route } from './route';
import { UsageScreen } from './usage';
import { UsersScreen } from './users';
import { WalScreen } from './wal';

type View = {
  // screen identifies the view in a Route. The key browser has neither screen nor Screen, because it is the default.
  screen?: string;
  label: string;
  Screen?: FunctionComponent<{ target: Target; route: Route }>;
  // isOffered restricts the view to some targets. By default, every target offers it.
  isOffered?: (target: Target) => unknown;
};

const views: View[] = [
  // The links have this order.
  {
    screen: 'overview',
    label: 'Overview',
    Screen: OverviewScreen,
    isOffered: ({ snapshot, past }) => !snapshot && !past,
  },
  { label: 'Keys' },
  { screen: 'history', label: 'History', Screen: ChangesScreen },
  { screen: 'usage', label: 'Usage', Screen: UsageScreen, isOffered: ({ past }) => !past },
  {
    screen: 'compare',
    label: 'Compare',
    Screen: CompareScreen,
    isOffered: (target) => target.snapshot || findComparedCluster(target),
  },
  { screen: 'leases', label: 'Leases', Screen: LeasesScreen, isOffered: ({ past }) => !past },
  { screen: 'users', label: 'Users', Screen: UsersScreen, isOffered: ({ past }) => !past },
  { screen: 'wal', label: 'Raft log', Screen: WalScreen, isOffered: (target) => target.wal },
];

const offeredViews = (target: Target) => views.filter(({ isOffered }) => !isOffered || isOffered(target));

// findView returns the view that route selects, if the target offers it.
export const findView = (target: Target, route: Route) =>
  offeredViews(target).find(({ screen }) => screen === route.screen);

// startRoute returns the first screen of a target: its start folder if it has one, and otherwise its first view.
export function startRoute(target: Target): Route {
  const { screen } = offeredViews(target)[0];
  return screen && !target.start ? { target: target.id, screen } : { target: target.id, folder: target.start ?? '' };
}

// viewRoute returns the destination of a view's link. History keeps the folder, and always starts at the present.
function viewRoute(target: Target, screen: string | undefined, { folder }: Route): Route {
  if (screen === 'history') return { target: (target.past?.of ?? target).id, screen, folder };
  return { target: target.id, screen, folder: screen ? undefined : (target.start ?? '') };
}

// findUnrestrictedSource names the source of a view to which etcd's roles do not apply, if it has one.
function findUnrestrictedSource(target: Target, route: Route) {
  const screen = findView(target, route)?.screen;
  if (screen === 'wal') return 'The Raft log';
  if (target.past?.of.archive || (screen === 'history' && target.archive)) return 'The archive';
}

// findTitle names the etcd user only above a view that is limited to the keys of that user.
export const findTitle = (target: Target, route: Route) =>
  target.login && findUnrestrictedSource(target, route) ? target.login.clusterTitle : target.title;

export function PermissionsNote({ target, route }: { target: Target; route: Route }) {
  const { login } = target.past?.of ?? target;
  const source = findUnrestrictedSource(target, route);
  if (!login || !source) return null;
  return (
    <p class="permissions">
      {source} has the keys of all users. Your permissions in Kubernetes give access to it, not those of the etcd user{' '}
      {login.user}.
    </p>
  );
}

export function ViewLinks({ target, route }: { target: Target; route: Route }) {
  const current = findView(target, route)?.screen;
  const title = findTitle(target, route);
  return (
    <>
      <span class="target-title" title={title}>
        {title}
      </span>
      <nav aria-label="Views">
        {offeredViews(target).map(({ screen, label }) => (
          <a
            key={label}
            href={href(viewRoute(target, screen, route))}
            aria-current={screen === current ? 'page' : undefined}
          >
            {label}
          </a>
        ))}
      </nav>
    </>
  );
}
