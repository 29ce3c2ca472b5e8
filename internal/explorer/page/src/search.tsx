// Finds keys by prefix, which is fast, or by substring, which scans all keys.

import { useEffect, useRef, useState } from 'preact/hooks';
import { type ApiError, type LevelLine, type SearchLine, streamLines, targetPath, toApiError } from './api';
import { ErrorPanel, formatCount } from './components';
import { formatKey, fromBase64, type Key, parseKey, toBase64 } from './keys';
import { href, navigate, type Route } from './route';

// findFirstMatch returns the route to the first key or folder that starts with text.
async function findFirstMatch(target: string, text: Key): Promise<Route | undefined> {
  const prefix = text.slice(0, text.lastIndexOf('/') + 1);
  const query = { prefix: toBase64(prefix), from: toBase64(text), limit: 1 };
  for await (const { row } of streamLines<LevelLine>(
    targetPath(target, 'level'),
    query,
    new AbortController().signal,
  )) {
    if (!row) continue;
    if (text === prefix) return { target, folder: text };
    const path = prefix + fromBase64(row.name) + (row.folder ? '/' : '');
    return path.startsWith(text) ? { target, ...(row.folder ? { folder: path } : { key: path }) } : undefined;
  }
}

// fetchSuggestions returns a few keys and folders that start with text.
async function fetchSuggestions(target: string, text: Key, signal: AbortSignal) {
  const prefix = text.slice(0, text.lastIndexOf('/') + 1);
  const suggestions: Key[] = [];
  for await (const { row } of streamLines<LevelLine>(
    targetPath(target, 'level'),
    { prefix: toBase64(prefix), from: toBase64(text), limit: 12 },
    signal,
  )) {
    const path = row && prefix + fromBase64(row.name) + (row.folder ? '/' : '');
    if (path?.startsWith(text) && path !== text) suggestions.push(path);
  }
  return suggestions;
}

export function SearchBox({ route }: { route: Route }) {
  const input = useRef<HTMLInputElement>(null);
  const [failure, setFailure] = useState<ApiError>();
  const [text, setText] = useState('');
  const [suggestions, setSuggestions] = useState<Key[]>([]);
  useEffect(() => {
    if (!text) return setSuggestions([]);
    const controller = new AbortController();
    const debounceTimer = setTimeout(
      () => void fetchSuggestions(route.target, parseKey(text), controller.signal).then(setSuggestions, () => {}),
      150,
    );
    return () => {
      clearTimeout(debounceTimer);
      controller.abort();
    };
  }, [text, route.target]);
  const search = (key: Key) => {
    if (key) navigate({ ...route, search: key, below: route.below });
  };
  const jumpOrSearch = async () => {
    const key = parseKey(input.current!.value);
    setFailure(undefined);
    if (route.below || route.in) return search(key);
    try {
      const match = await findFirstMatch(route.target, key);
      if (!match) return search(key);
      navigate(match);
      input.current!.value = '';
      setText('');
      document.getElementById('tree')?.focus();
    } catch (reason) {
      setFailure(toApiError(reason));
    }
  };
  useEffect(() => {
    input.current!.value = formatKey(route.search ?? '');
  }, [route.search]);
  const { below } = route;
  return (
    <form
      class="find"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        void jumpOrSearch();
      }}
    >
      <input
        id="find"
        ref={input}
        type="search"
        aria-label="Key, beginning of a key, or part of one"
        placeholder="Find a key"
        onInput={(event) => setText(event.currentTarget.value)}
        list="suggestions"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        aria-keyshortcuts="/"
      />
      <datalist id="suggestions">
        {suggestions.map((key) => (
          <option key={key} value={formatKey(key)} />
        ))}
      </datalist>
      <button type="submit" title="Go to the first key that starts with this text">
        Go
      </button>
      <button
        type="button"
        title="Search for keys that contain this text"
        onClick={() => search(parseKey(input.current!.value))}
      >
        Search
      </button>
      <p class="options">
        <label>
          <input
            type="checkbox"
            checked={!!route.in}
            onChange={() => navigate({ ...route, in: route.in ? undefined : 'values' }, 'replace')}
          />{' '}
          Also in values
        </label>
        <label>
          <input
            type="checkbox"
            checked={!!route.case}
            onChange={() => navigate({ ...route, case: route.case ? undefined : 'any' }, 'replace')}
          />{' '}
          Ignore case
        </label>
      </p>
      {below && (
        <p class="below">
          Searches below <bdi>{formatKey(below)}</bdi>
          <button type="button" onClick={() => navigate({ ...route, below: undefined })}>
            Search everywhere
          </button>
        </p>
      )}
      {failure && <ErrorPanel failure={failure} />}
    </form>
  );
}

type SearchProgress = {
  keys: Key[];
  seen: number;
  masked?: number;
  state: 'running' | 'done' | 'stopped';
  isTruncated?: boolean;
  failure?: ApiError;
};

export function SearchResults({ route, text }: { route: Route; text: Key }) {
  const [progress, setProgress] = useState<SearchProgress>({ keys: [], seen: 0, state: 'running' });
  const controller = useRef(new AbortController());
  useEffect(() => {
    const searchController = (controller.current = new AbortController());
    void runSearch(route, text, searchController.signal, setProgress);
    return () => searchController.abort();
  }, [route.target, text, route.below, route.in, route.case]);
  const { keys, seen, masked, state, failure, isTruncated } = progress;
  const scopeLabel = route.below ? `below ${formatKey(route.below)}` : 'in all keys';
  const deletedKeyLink = <a href={href({ target: route.target, key: text })}>Look for a deleted key of this name</a>;
  return (
    <section class="results" aria-label="Search results">
      <div class="bar">
        <p role="status">
          <strong>{isTruncated ? `The first ${keys.length}` : keys.length.toLocaleString('en')} found</strong>{' '}
          {scopeLabel}
          <small>
            {formatCount(seen, 'key')} read{state === 'running' ? '…' : state === 'stopped' ? ', then stopped' : ''}
          </small>
          {!!masked && <small>Secret data in {formatCount(masked, 'value')} was not searched.</small>}
        </p>
        {state === 'running' && (
          <button
            onClick={() => {
              controller.current.abort();
              setProgress({ ...progress, state: 'stopped' });
            }}
          >
            Stop
          </button>
        )}
        <button onClick={() => navigate({ ...route, search: undefined, below: undefined })} aria-keyshortcuts="Escape">
          Close
        </button>
      </div>
      {failure && <ErrorPanel failure={failure} />}
      {state === 'done' && !keys.length && !failure && (
        <p class="state">
          No key has <code>{formatKey(text)}</code> in its name{route.in && ' or value'}
          {route.below ? (
            <>
              . <a href={href({ ...route, below: undefined })}>Search in all keys</a>
            </>
          ) : (
            <>
              . {!route.case && 'The search is case-sensitive.'} {deletedKeyLink}
            </>
          )}
        </p>
      )}
      {state === 'done' && keys.length > 0 && !keys.includes(text) && !route.below && (
        <p class="state">{deletedKeyLink}</p>
      )}
      <ul onKeyDown={moveFocus}>
        {keys.map((key) => (
          <li key={key}>
            <a
              href={href({
                target: route.target,
                key,
                search: text,
                below: route.below,
                in: route.in,
                case: route.case,
              })}
              aria-current={key === route.key || undefined}
            >
              <HighlightedMatch text={formatKey(key)} part={formatKey(text)} route={route} />
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}

async function runSearch(
  route: Route,
  text: Key,
  signal: AbortSignal,
  setProgress: (progress: SearchProgress) => void,
) {
  let progress: SearchProgress = { keys: [], seen: 0, state: 'running' };
  setProgress(progress);
  try {
    const query = {
      prefix: toBase64(route.below ?? ''),
      text: toBase64(text),
      values: !!route.in,
      ignoreCase: !!route.case,
    };
    for await (const { keys = [], seen, masked, done, more } of streamLines<SearchLine>(
      targetPath(route.target, 'search'),
      query,
      signal,
    )) {
      progress = {
        keys: keys.length ? progress.keys.concat(keys.map(fromBase64)) : progress.keys,
        seen,
        masked,
        state: done ? 'done' : 'running',
        isTruncated: more,
      };
      setProgress(progress);
    }
  } catch (reason) {
    if (!signal.aborted) setProgress({ ...progress, state: 'done', failure: toApiError(reason) });
  }
}

// moveFocus lets the arrow keys move through the results, as in the tree.
function moveFocus(event: KeyboardEvent) {
  const sibling = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' }[event.key] as
    | 'nextElementSibling'
    | undefined;
  const nextLink = sibling && (event.target as HTMLElement).closest('li')?.[sibling]?.querySelector('a');
  if (!nextLink) return;
  event.preventDefault();
  nextLink.focus();
}

function HighlightedMatch({ text, part, route }: { text: string; part: string; route: Route }) {
  const start = route.case ? text.toLowerCase().indexOf(part.toLowerCase()) : text.indexOf(part);
  return start < 0 ? (
    <>
      <bdi>{text}</bdi> {route.in && <small>in the value</small>}
    </>
  ) : (
    <bdi>
      {text.slice(0, start)}
      <mark>{text.slice(start, start + part.length)}</mark>
      {text.slice(start + part.length)}
    </bdi>
  );
}
