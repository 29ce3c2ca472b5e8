// One entry of a write-ahead log: its request, and the values that it carries.

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { getJson, type Target, targetPath } from './api';
import type { RaftlogEntry, RaftlogOperation, Value, WALPage } from './apitypes';
import { ErrorPanel, formatSize, Loading } from './components';
import { TextViewer } from './editor';
import { formatKey, fromBase64, parentFolder } from './keys';
import { useRequest } from './request';
import { href, type Route } from './route';
import { detectLanguage, hexDump } from './text';

const stateHints = {
  committed: 'A majority of the members has this entry. The log holds the request, not its result.',
  uncommitted: 'This member does not know yet that a majority has this entry. A new leader may overwrite it.',
  unknown: 'A snapshot from the leader, or damage, interrupted the log before this entry was committed.',
};

export const EntryState = ({ entry: { state } }: { entry: RaftlogEntry }) => (
  <span class={state === 'committed' ? 'health good' : 'health'} title={stateHints[state]}>
    {state}
  </span>
);

export const Facts = ({ facts }: { facts: Record<string, ComponentChildren> }) => (
  <dl class="facts">
    {Object.entries(facts).map(
      ([name, content]) =>
        content !== undefined && (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{content}</dd>
          </div>
        ),
    )}
  </dl>
);

type DetailsProps = { target: string; entry: RaftlogEntry; selected?: number; onSelect?: (operation: number) => void };

export function RequestDetails({ target, entry, selected, onSelect }: DetailsProps) {
  return (
    <ul class="operations">
      {entry.detail && <li>{entry.detail}</li>}
      {entry.operations?.map((operation, i) => (
        <li key={i}>
          {operation.verb} <KeyLink target={target} operation={operation} /> {operation.detail}{' '}
          {operation.valueSize && <small>({formatSize(operation.valueSize)})</small>}{' '}
          {operation.valueSize &&
            onSelect &&
            (selected === i + 1 ? (
              <small>shown below</small>
            ) : (
              <button onClick={() => onSelect(i + 1)}>Show value</button>
            ))}
        </li>
      ))}
      {entry.omittedOperations && <li>and {entry.omittedOperations} more</li>}
    </ul>
  );
}

// KeyLink leads to the key. For a range or a truncated key, it leads to the folder.
function KeyLink({ target, operation }: { target: string; operation: RaftlogOperation }) {
  const [key, end] = [fromBase64(operation.key ?? ''), fromBase64(operation.rangeEnd ?? '')];
  if (!key) return null;
  const folder = key.endsWith('/') ? key : parentFolder(key);
  return (
    <>
      <a href={href(end || operation.truncated ? { target, folder } : { target, key })}>
        <code>
          <bdi>{formatKey(key)}</bdi>
        </code>
      </a>
      {end === '\0'
        ? ' and all later keys'
        : end && (
            <>
              {' '}
              up to{' '}
              <code>
                <bdi>{formatKey(end)}</bdi>
              </code>
            </>
          )}
      {operation.truncated && '…'}
    </>
  );
}

export function EntryScreen({ target, route }: { target: Target; route: Route }) {
  const [{ operation, reveal }, select] = useState<{ operation?: number; reveal?: boolean }>({});
  const {
    result: page,
    failure,
    reload,
  } = useRequest(
    (signal) =>
      getJson<WALPage>(
        targetPath(target.id, 'wal'),
        { member: route.member, index: route.entry, operation, reveal },
        signal,
      ),
    [operation, reveal],
  );
  const back = (
    <a class="button" href={href({ ...route, entry: undefined })}>
      Back to the log
    </a>
  );
  if (failure)
    return (
      <ErrorPanel failure={failure}>
        <button onClick={reload}>Try again</button>
        {back}
      </ErrorPanel>
    );
  if (!page) return <Loading subject="the entry" />;
  const {
    entries: [entry],
    value,
  } = page;
  if (!entry)
    return (
      <p class="state">
        {page.corruption ?? `This log has no such entry. It ends at ${page.lastIndex}, and etcd deletes old entries.`}{' '}
        {back}
      </p>
    );
  return (
    <>
      <div class="bar">
        <Facts
          facts={{
            Request: entry.type,
            Term: entry.term,
            State: <EntryState entry={entry} />,
            Size: formatSize(entry.size),
            User: entry.user,
          }}
        />
        {back}
      </div>
      <p class="quiet">{stateHints[entry.state]}</p>
      <RequestDetails
        target={target.id}
        entry={entry}
        selected={page.operation}
        onSelect={(operation) => select({ operation })}
      />
      {value?.masked && (
        <p class="note">
          Values of Secrets are masked here.{' '}
          {target.reveals && (
            <>
              <button onClick={() => select({ operation, reveal: true })}>Show them</button>{' '}
              <small>The explorer logs this action.</small>
            </>
          )}
        </p>
      )}
      {value ? <EntryValue value={value} /> : page.operation && <p class="state">The value is too large to show.</p>}
    </>
  );
}

function EntryValue({ value }: { value: Value }) {
  const [showsBytes, setShowsBytes] = useState(!value.text);
  const text = showsBytes ? hexDump(fromBase64(value.bytes ?? '')) : value.text;
  return (
    <>
      <div class="bar">
        <h2>
          {value.kind ?? 'Value'} <small>stored as {value.format}</small>
        </h2>
        {value.text && value.bytes && (
          <button onClick={() => setShowsBytes(!showsBytes)}>{showsBytes ? 'Show text' : 'Show bytes'}</button>
        )}
      </div>
      {value.note && <p class="note">{value.note}</p>}
      {text && <TextViewer text={text} label="Value" language={showsBytes ? 'plain' : detectLanguage(value)} />}
    </>
  );
}
