// The banner that says why the keys on the screen are missing or may be out of date.

import { ErrorPanel, isExplained } from './components';
import type { Route } from './route';
import { getTree } from './tree';
import { restartWatch, watchFailure } from './watch';

export function ConnectionProblem({ route }: { route: Route }) {
  // A user who may read only some keys needs no banner while looking at one of them.
  const isExpected = watchFailure.value?.code === 'denied' && route.key !== undefined;
  const tree = getTree(route.target);
  const failure = (isExpected ? undefined : watchFailure.value) ?? tree.firstFailure();
  if (!failure) return null;
  if (isExplained(failure)) return <p class="connection quiet">Not connected. The keys below may be out of date.</p>;
  const retry = () => {
    restartWatch();
    tree.refresh();
  };
  return (
    <div class="connection">
      <ErrorPanel failure={failure}>
        <button onClick={retry}>Connect again</button>
      </ErrorPanel>
    </div>
  );
}
