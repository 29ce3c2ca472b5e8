// The screen of a folder: its actions, its contents and the live changes to its keys.

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Target } from './api';
import { Breadcrumbs } from './components';
import { FolderActions } from './folderactions';
import { FolderTable } from './foldertable';
import { formatKey } from './keys';
import { href, navigate, type Route } from './route';
import { CompareLink, SnapshotFacts } from './snapshot';
import { recentChanges, watchState } from './watch';

export function FolderScreen({ target, route }: { target: Target; route: Route }) {
  const folder = route.folder ?? '';
  const [isExpanded, setExpanded] = useState(false);
  return (
    <section class="pane" aria-label="Folder">
      <header>
        <Breadcrumbs route={route} path={folder} />
        <div class="buttons">
          <CompareLink target={target} prefix={folder} />
          {!target.readOnly && (
            <a class="button" href={href({ target: route.target, screen: 'new', folder })}>
              New key
            </a>
          )}
          {folder && <button onClick={() => searchBelow(route)}>Search below</button>}
          <FolderActions key={`${target.id} ${folder}`} target={target} folder={folder} />
        </div>
      </header>
      {target.readOnly && (
        <p class="note">
          {target.readOnly}{' '}
          {target.past && (
            <a class="button" href={href({ target: target.past.of.id, folder })}>
              Show the current keys
            </a>
          )}
        </p>
      )}
      {target.snapshot && <SnapshotFacts snapshot={target.snapshot} />}
      {!isExpanded && <FolderTable target={target} route={route} />}
      {!target.snapshot && !target.past && (
        <ChangeList route={route} folder={folder}>
          <button onClick={() => setExpanded(!isExpanded)}>{isExpanded ? 'Show contents' : 'Expand'}</button>
        </ChangeList>
      )}
    </section>
  );
}

function searchBelow(route: Route) {
  navigate({ ...route, below: route.folder });
  document.getElementById('find')?.focus();
}

const watchStateLabels = { connecting: 'Connecting…', live: 'Live', paused: 'Paused', stopped: 'Not live' };

function ChangeList({ route, folder, children }: { route: Route; folder: string; children: ComponentChildren }) {
  return (
    <section class="changes" aria-labelledby="changes">
      <div class="bar">
        <h2 id="changes">Changes</h2>
        <span class={`live ${watchState.value}`} role="status">
          {watchStateLabels[watchState.value]}
        </span>
        {children}
      </div>
      {!recentChanges.value.length && (
        <p class="state">
          Writes and deletions below {folder ? <code>{formatKey(folder)}</code> : 'any folder'} appear here as they
          happen.
        </p>
      )}
      <ol aria-label="Changes, the newest first">
        {recentChanges.value.map(({ key, verb, deleted, modified, time, more }) => (
          <li key={`${modified} ${key}`}>
            <time>{time.toLocaleTimeString('en-GB')}</time>
            <span class={`verb ${verb}`}>{verb}</span>
            <a href={href({ target: route.target, key, revision: deleted ? modified - 1 : undefined })}>
              <bdi>{formatKey(key.slice(folder.length))}</bdi>
            </a>
            {more > 0 && <small>and {more} more</small>}
          </li>
        ))}
      </ol>
    </section>
  );
}
