// The screen of a member's write-ahead log. The API is defined in internal/explorer/wal.go.

import { useEffect, useState } from 'preact/hooks';
import { getJson, type Target, targetPath } from './api';
import type { WALPage } from './apitypes';
import { ErrorPanel, Loading } from './components';
import { formatKey, parseKey, toBase64 } from './keys';
import { useRequest } from './request';
import { href, navigate, type Route } from './route';
import { EntryScreen, EntryState, Facts, RequestDetails } from './walentry';

const pageSize = 50;
const followIntervalMs = 2000;

export function WalScreen({ target, route }: { target: Target; route: Route }) {
  const {
    result: members,
    failure,
    reload,
  } = useRequest((signal) => getJson<string[]>(targetPath(target.id, 'wal/members'), {}, signal), [target.id]);
  const memberRoute = { ...route, member: route.member ?? members?.[0] };
  return (
    <section class="pane wide wal" aria-label="Raft log">
      <div class="bar">
        <h1 tabIndex={-1}>{route.entry ? `Entry ${route.entry}` : 'Raft log'}</h1>
        <nav class="tabs" aria-label="Members">
          {[...(members ?? [])].sort().map((member) => (
            <a
              key={member}
              href={href({ ...route, member })}
              aria-current={member === memberRoute.member ? 'page' : undefined}
            >
              {member}
            </a>
          ))}
        </nav>
      </div>
      {failure ? (
        <ErrorPanel failure={failure}>
          <button onClick={reload}>Try again</button>
        </ErrorPanel>
      ) : !members ? (
        <Loading subject="the members" />
      ) : route.entry ? (
        <EntryScreen key={href(memberRoute)} target={target} route={memberRoute} />
      ) : (
        <EntryList route={memberRoute} />
      )}
    </section>
  );
}

function EntryList({ route }: { route: Route }) {
  const { target, member, before, below = '' } = route;
  const [isFollowing, setFollowing] = useState(false);
  const {
    result: page,
    failure,
    reload,
  } = useRequest(
    (signal) =>
      getJson<WALPage>(targetPath(target, 'wal'), { member, before, prefix: toBase64(below), limit: pageSize }, signal),
    [target, member, before, below],
  );
  useEffect(() => {
    if (!isFollowing || !(page || failure)) return;
    const timer = setInterval(() => {
      if (document.hidden) return;
      clearInterval(timer); // The response starts the next timer, so that a slow request is not aborted.
      reload();
    }, followIntervalMs);
    return () => clearInterval(timer);
  }, [isFollowing, page, failure]);
  return (
    <>
      <p class="quiet">
        Each write is first appended to this write-ahead log. When a majority of the members has it, it is committed,
        and each member applies it to its database.
      </p>
      <div class="bar">
        <PrefixFilter route={route} />
        <div class="buttons">
          <label>
            <input type="checkbox" checked={isFollowing} onChange={() => setFollowing(!isFollowing)} /> Follow
          </label>
          <button onClick={reload}>Refresh</button>
        </div>
      </div>
      {failure ? (
        <ErrorPanel failure={failure} />
      ) : page ? (
        <EntryTable route={route} page={page} />
      ) : (
        <Loading subject="the Raft log" />
      )}
      <div class="buttons">
        {before && (
          <a class="button" href={href({ ...route, before: undefined })}>
            Latest entries
          </a>
        )}
        {page?.older && (
          <a class="button" href={href({ ...route, before: page.older })}>
            Older entries
          </a>
        )}
      </div>
    </>
  );
}

function PrefixFilter({ route }: { route: Route }) {
  const current = formatKey(route.below ?? '');
  const [text, setText] = useState(current);
  useEffect(() => setText(current), [current]);
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        navigate({ ...route, before: undefined, below: parseKey(text) || undefined });
      }}
    >
      <input
        id="find"
        aria-label="Key prefix"
        placeholder="Key prefix"
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <button>Filter</button>
    </form>
  );
}

function EntryTable({ route, page }: { route: Route; page: WALPage }) {
  return (
    <>
      <Facts
        facts={{
          Term: page.term,
          'Last index': page.lastIndex,
          'Committed up to': page.commitIndex,
          'Member ID': page.memberID,
        }}
      />
      {page.torn && <p class="note">{page.torn}</p>}
      {page.corruption && (
        <p class="problem" role="alert">
          {page.corruption}
        </p>
      )}
      {page.entries.length ? (
        <table>
          <thead>
            <tr>
              <th>Index</th>
              <th>Term</th>
              <th>State</th>
              <th>Request</th>
              <th class="extra">Details</th>
            </tr>
          </thead>
          <tbody>
            {page.entries.map((entry) => (
              <tr key={entry.index} class={entry.state === 'committed' ? undefined : 'pending'}>
                <th>
                  <a href={href({ ...route, entry: String(entry.index) })}>{entry.index}</a>
                </th>
                <td>{entry.term}</td>
                <td>
                  <EntryState entry={entry} />
                </td>
                <td>
                  {entry.type} {entry.user && <small>by {entry.user}</small>}
                </td>
                <td>
                  <RequestDetails target={route.target} entry={entry} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      ) : (
        <p class="state">No entries were found. etcd keeps only the latest part of its log.</p>
      )}
    </>
  );
}
