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
import { batchedChanges, watchState } from './watch';

export function FolderScreen({ target, route }: { target: Target; route: Route }) {
  const folder = route.folder ?? '';
  const [isExpanded, setExpanded] = useState(false);
  const isProtected = target.protectedPrefixes?.some((prefix) => folder.startsWith(prefix));
  const isWritable = !target.readOnly && !isProtected;
  return (
    <section class="pane" aria-label="Folder">
      <header>
        <Breadcrumbs route={route} path={folder} />
        <div class="buttons">
          <CompareLink target={target} prefix={folder} />
          {isWritable && (
            <a class="button" href={href({ target: route.target, screen: 'new', folder })}>
              New key
            </a>
          )}
          {folder && <button onClick={() => searchBelow(route)}>Search below</button>}
          <FolderActions key={`${target.id} ${folder}`} target={target} folder={folder} isWritable={isWritable} />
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
      {isProtected && !target.readOnly && <p class="note">Kubernetes manages these keys. Change them with kubectl.</p>}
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

// toLocaleTimeString would be too slow: it sets up a format for each row.
const timeFormat = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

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
      {!batchedChanges.value.length && (
        <p class="state">
          Writes and deletions below {folder ? <code>{formatKey(folder)}</code> : 'any folder'} appear here as they
          happen.
        </p>
      )}
      <ol aria-label="Changes, the newest first">
        {batchedChanges.value.map(({ key, verb, deleted, modified, time, more }) => (
          <li key={`${modified} ${key}`}>
            <time>{timeFormat.format(time)}</time>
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
