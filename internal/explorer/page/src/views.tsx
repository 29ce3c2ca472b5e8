// The views of a target, and the links between them. To add a view, add a line to the table, and import its style
// sheet at the top of main.css.

import type { FunctionComponent } from 'preact';
import type { Target } from './api';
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
  { screen: 'overview', label: 'Overview', Screen: OverviewScreen, isOffered: (target) => !target.snapshot },
  { label: 'Keys' },
  { screen: 'usage', label: 'Usage', Screen: UsageScreen },
  { screen: 'compare', label: 'Compare', Screen: CompareScreen, isOffered: (target) => target.snapshot },
  { screen: 'leases', label: 'Leases', Screen: LeasesScreen },
  { screen: 'users', label: 'Users', Screen: UsersScreen },
  { screen: 'wal', label: 'Log', Screen: WalScreen, isOffered: (target) => target.wal },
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

export function ViewLinks({ target, route }: { target: Target; route: Route }) {
  const current = findView(target, route)?.screen;
  return (
    <>
      <span class="target-title" title={target.title}>
        {target.title}
      </span>
      <nav aria-label="Views">
        {offeredViews(target).map(({ screen, label }) => (
          <a
            key={label}
            href={href({ target: target.id, screen, folder: screen ? undefined : (target.start ?? '') })}
            aria-current={screen === current ? 'page' : undefined}
          >
            {label}
          </a>
        ))}
      </nav>
    </>
  );
}
