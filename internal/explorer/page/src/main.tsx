import { render } from 'preact';
import { useEffect } from 'preact/hooks';
import { fetchTargets, findTarget, type Target } from './api';
import { OperationBanner } from './clusterstatus';
import { ErrorPanel, Loading, Reloading } from './components';
import { ConnectionProblem } from './connection';
import { FolderScreen } from './folder';
import { formatKey } from './keys';
import { Moment } from './moment';
import { interruption } from './monitor';
import { NewKeyScreen } from './newkey';
import { notification } from './notification';
import { useRequest } from './request';
import { currentRoute, href, navigate, type Route } from './route';
import { SearchBox, SearchResults } from './search';
import { TargetsScreen } from './targets';
import { ThemeSwitch } from './theme';
import { timelineChanges } from './timeline';
import { getTree } from './tree';
import { TreeView } from './treeview';
import { KeyScreen } from './value';
import { findTitle, findView, PermissionsNote, startRoute, ViewLinks } from './views';
import { activeMember, memberName, startWatching } from './watch';

function App() {
  const route = currentRoute.value;
  const { result, failure, reload } = useRequest(fetchTargets, []);
  const target = result && findTarget(route.target);
  const title = target && findTitle(target, route);
  useEffect(() => {
    const first = result?.targets.length === 1 ? result.targets[0] : result?.targets.find(({ snapshot }) => snapshot);
    if (first && !location.hash) navigate(startRoute(first), 'replace');
  }, [result]);
  useEffect(() => {
    document.title = [formatKey(route.key ?? route.folder ?? ''), title, 'Quorate explorer']
      .filter(Boolean)
      .join(' – ');
  }, [title, route]);
  // Restore the focus if the navigation removed the focused element.
  useEffect(() => {
    if (document.activeElement !== document.body) return;
    for (const candidate of document.querySelectorAll<HTMLElement>('#tree, main h1')) {
      candidate.focus({ preventScroll: true });
      if (document.activeElement === candidate) return;
    }
  }, [route, result, timelineChanges.value]);
  return (
    <>
      <header class="top">
        <a class="brand" href={href({ target: '' })}>
          Quorate <span>explorer</span>
        </a>
        {target && <ViewLinks target={target} route={route} />}
        <ThemeSwitch />
      </header>
      <main>
        <Reloading />
        {interruption.value && <OperationBanner operation={interruption.value} />}
        {failure ? (
          <ErrorPanel failure={failure}>
            <button onClick={reload}>Try again</button>
          </ErrorPanel>
        ) : !result ? (
          <Loading subject="the clusters" />
        ) : !route.target ? (
          <TargetsScreen targets={result.targets} user={result.user} />
        ) : !target ? (
          <p class="state">
            There is no cluster {route.target} here. <a href={href({ target: '' })}>Show all</a>
          </p>
        ) : (
          <TargetScreen key={`${target.id} ${timelineChanges.value}`} target={target} route={route} />
        )}
      </main>
      <p class={notification.value ? 'notification' : 'hidden'} role="status">
        {notification.value}
      </p>
    </>
  );
}

// TargetScreen reads no key of a past revision before that is open.
function TargetScreen({ target, route }: { target: Target; route: Route }) {
  const Screen = findView(target, route)?.Screen ?? KeyBrowser;
  const content = (
    <>
      <PermissionsNote target={target} route={route} />
      <Screen target={target} route={route} />
    </>
  );
  if (!target.past?.of.archive) return content;
  return (
    <Moment id={target.id} past={target.past}>
      {content}
    </Moment>
  );
}

function KeyBrowser({ target, route }: { target: Target; route: Route }) {
  const isFolder = route.key === undefined && route.screen !== 'new';
  return (
    <>
      <ConnectionProblem route={route} />
      <div class={isFolder ? 'keys at-folder' : 'keys at-key'}>
        <div class="side">
          <SearchBox route={route} />
          {route.search ? (
            <SearchResults route={route} text={route.search} />
          ) : (
            <TreeView tree={getTree(target.id)} route={route} />
          )}
          <ActiveMemberStatus />
        </div>
        {route.screen === 'new' ? (
          <NewKeyScreen key={route.key} route={route} />
        ) : route.key !== undefined ? (
          <KeyScreen key={route.key} target={target} route={route} keyName={route.key} />
        ) : (
          <FolderScreen target={target} route={route} />
        )}
      </div>
    </>
  );
}

function ActiveMemberStatus() {
  if (!activeMember.value) return null;
  const { member, away: unavailable } = activeMember.value;
  return (
    <p class="active-member">
      Answered by <span title={member}>{memberName(member)}</span>
      {unavailable && (
        <span class="bad" title={unavailable}>
          {memberName(unavailable)} does not answer
        </span>
      )}
    </p>
  );
}

// Global shortcuts: "/" focuses the search box, and Escape focuses the tree.
addEventListener('keydown', (event) => {
  const element = event.target as HTMLElement;
  const isTextInput = element.matches('input, select, textarea, [contenteditable=true]');
  if (event.key === '/' && !isTextInput && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    document.querySelector<HTMLInputElement>('#find')?.select();
  }
  if (
    event.key !== 'Escape' ||
    event.defaultPrevented ||
    document.querySelector('dialog') ||
    element.matches('[contenteditable=true]')
  )
    return;
  const { search, below, ...rest } = currentRoute.value;
  if (search || below) navigate(rest);
  requestAnimationFrame(() => document.getElementById('tree')?.focus());
});

startWatching();
render(<App />, document.body);
