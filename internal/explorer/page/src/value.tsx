// The screen of a key: its value, tabs and actions.

import { useEffect, useRef, useState } from 'preact/hooks';
import {
  type ApiError,
  apiUrl,
  fetchLatestValue,
  fetchValue,
  findTarget,
  type Target,
  targetPath,
  type Value,
} from './api';
import { BringBack, bringBackRoute, canBringBack } from './bringback';
import { Breadcrumbs, CopyButton, ErrorPanel, formatCount, formatSize, Loading } from './components';
import { editDrafts } from './drafts';
import { EditTab } from './edit';
import { TextViewer } from './editor';
import { FormattedValue } from './formatted';
import { HistoryTab } from './history';
import { type KeyAction, KeyActionDialog } from './keyaction';
import { formatKey, fromBase64, type Key, parentFolder, toBase64 } from './keys';
import { useRequest } from './request';
import { href, type Route } from './route';
import { CompareLink } from './snapshot';
import { hexDump } from './text';
import { onDroppedChanges, recentChanges, watchGeneration } from './watch';

type KeyProps = { target: Target; route: Route; keyName: Key; value: Value; reveal: boolean };

export function KeyScreen({ target, route, keyName }: { target: Target; route: Route; keyName: Key }) {
  const [reveal, setReveal] = useState(false);
  const revision = route.tab === 'history' || route.tab === 'edit' ? undefined : route.revision;
  const {
    result: value,
    failure,
    reload,
  } = useRequest(
    (signal) =>
      revision
        ? fetchValue(route.target, keyName, revision, reveal, signal)
        : fetchLatestValue(route.target, keyName, reveal, signal),
    [route.target, keyName, revision, reveal],
  );
  useEffect(
    () =>
      recentChanges.subscribe(([latest]) => {
        const isKnownDeletion = latest?.deleted && value?.lastRevision;
        if (latest?.key === keyName && !revision && !isKnownDeletion && latest.modified > (value?.modified ?? 0))
          reload();
      }),
    [keyName, value, revision],
  );
  useEffect(() => (revision ? undefined : onDroppedChanges(reload)), [keyName, revision]);
  const generation = watchGeneration.value;
  const loadedGeneration = useRef(generation);
  useEffect(() => {
    if (generation !== loadedGeneration.current && !revision) reload();
    loadedGeneration.current = generation;
  }, [generation]);
  const keyRoute = {
    target: route.target,
    key: keyName,
    search: route.search,
    below: route.below,
    in: route.in,
    case: route.case,
  };
  if (failure)
    return (
      <section class="pane" aria-label="Key">
        <Breadcrumbs route={route} path={keyName} />
        <KeyError {...{ failure, route, keyName, reload }} />
        {failure.code === 'missing' && !revision && <OrphanedDraft target={route.target} keyName={keyName} />}
      </section>
    );
  if (!value)
    return (
      <section class="pane" aria-label="Key">
        <Breadcrumbs route={route} path={keyName} />
        <Loading subject="the value" />
      </section>
    );
  const props = { target, route, keyName, value, reveal };
  const draft = editDrafts.get(route.target, keyName);
  const isEditable = !value.refusal && !value.lastRevision;
  // A draft stays within reach, whatever has happened to the key. Its Secret data must be revealed again.
  const canEdit = isEditable || (!!draft && !(draft.original.revealed && value.masked));
  const isBringingBack = route.tab === 'bring-back' && !!revision;
  return (
    <section class="pane" aria-label="Key">
      <header>
        <Breadcrumbs route={route} path={keyName} />
        <Metadata value={value} target={route.target} />
        <div class="bar">
          <nav class="tabs" aria-label="Views of the value">
            {value.text !== undefined && (
              <Tab to={{ ...keyRoute, revision }} isCurrent={!route.tab}>
                {textTabLabel(value)}
              </Tab>
            )}
            {value.bytes && (
              <Tab
                to={{ ...keyRoute, revision, tab: 'hex' }}
                isCurrent={route.tab === 'hex' || (!route.tab && value.text === undefined)}
              >
                Bytes
              </Tab>
            )}
            <Tab to={{ ...keyRoute, tab: 'history' }} isCurrent={route.tab === 'history'}>
              Revisions
            </Tab>
            {canEdit && !revision && (
              <Tab to={{ ...keyRoute, tab: 'edit' }} isCurrent={route.tab === 'edit'}>
                Edit{draft ? ' •' : ''}
              </Tab>
            )}
          </nav>
          {route.tab !== 'edit' && !isBringingBack && <Actions {...props} revision={revision ?? value.lastRevision} />}
        </div>
      </header>
      <Notes {...props} onReveal={() => setReveal(true)} />
      {route.tab === 'history' ? (
        <HistoryTab {...props} />
      ) : isBringingBack ? (
        <BringBack target={route.target} {...{ keyName, revision, reveal }} />
      ) : route.tab === 'edit' && canEdit ? (
        <EditTab route={route} keyName={keyName} value={value} reload={reload} />
      ) : (
        <ValueTab {...props} />
      )}
    </section>
  );
}

// A kind that the server does not know is shown by the numbers of its fields.
const textTabLabel = (value: Value) => (!value.kind ? 'Text' : value.rawFields ? 'Fields' : 'YAML');

function Tab({ to, isCurrent, children }: { to: Route; isCurrent: boolean; children: unknown }) {
  return (
    <a href={href(to)} aria-current={isCurrent ? 'page' : undefined}>
      {children as string}
    </a>
  );
}

function Metadata({ value, target }: { value: Value; target: string }) {
  const entries: [string, unknown][] = [
    [
      'Kind',
      value.kind && (
        <>
          {value.kind} <small>{value.apiVersion}</small>
        </>
      ),
    ],
    ['Stored as', value.format],
    ['Size', formatSize(value.size)],
    ['Revision', value.modified],
    ['Written', formatCount(value.writes, 'time')],
    ['Lease', value.lease && <a href={href({ target, screen: 'leases' })}>{value.lease}</a>],
  ];
  return (
    <dl class="facts">
      {entries
        .filter(([, content]) => content)
        .map(([name, content]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{content as string}</dd>
          </div>
        ))}
    </dl>
  );
}

const actionLabels = { copy: 'Duplicate…', rename: 'Rename…', delete: 'Delete…' };

// findAllowedActions leaves out the actions that the server would refuse.
function findAllowedActions(target: Target, value: Value): KeyAction[] {
  if (target.readOnly) return [];
  const mayCopy = !value.masked || target.reveals;
  if (value.protected) return mayCopy ? ['copy'] : [];
  return mayCopy ? ['copy', 'rename', 'delete'] : ['delete'];
}

// Actions gets a revision if the value is not the current one.
function Actions({ target, route, keyName, value, reveal, revision }: KeyProps & { revision?: number }) {
  const [action, setAction] = useState<KeyAction>();
  const text = !!value.kind && !!value.text && route.tab !== 'hex';
  return (
    <div class="buttons">
      {!revision && <CompareLink target={target} prefix={keyName} />}
      <CopyButton text={formatKey(keyName)} label="Copy key" />
      {!value.masked && (
        <a
          class="button"
          download
          href={apiUrl(targetPath(route.target, 'download'), { key: toBase64(keyName), revision, reveal, text })}
        >
          {text && !value.rawFields ? 'Download YAML' : 'Download'}
        </a>
      )}
      {!revision &&
        findAllowedActions(target, value).map((verb) => (
          <button key={verb} onClick={() => setAction(verb)}>
            {actionLabels[verb]}
          </button>
        ))}
      {action && <KeyActionDialog {...{ action, route, keyName, value }} onClose={() => setAction(undefined)} />}
    </div>
  );
}

// OrphanedDraft shows the unsaved text of a key of which etcd has no revision left.
function OrphanedDraft({ target, keyName }: { target: string; keyName: Key }) {
  const draft = editDrafts.get(target, keyName);
  if (!draft) return null;
  return (
    <p class="note">
      You have an unsaved text for this key. <CopyButton text={draft.text} label="Copy it" />{' '}
      <button onClick={() => editDrafts.set(target, keyName)}>Discard</button>
    </p>
  );
}

function Notes({ target, route, keyName, value, onReveal: reveal }: KeyProps & { onReveal: () => void }) {
  const isEditing = route.tab === 'edit' && (!value.lastRevision || !!editDrafts.get(route.target, keyName));
  const oldRevision = route.tab === 'history' || isEditing ? undefined : (route.revision ?? value.lastRevision);
  const showsValue = route.tab !== 'history' && route.tab !== 'bring-back';
  return (
    <>
      {oldRevision && (
        <p class="note">
          {value.lastRevision
            ? `This key was deleted. It was last written at revision ${value.modified}.`
            : `This is the value as of revision ${oldRevision}.`}{' '}
          <span class="buttons">
            {!value.lastRevision && (
              <a class="button" href={href({ target: route.target, key: keyName })}>
                Show the current value
              </a>
            )}
            {route.tab !== 'bring-back' && canBringBack(target, value) && (
              <a class="button" href={href(bringBackRoute(route.target, keyName, oldRevision))}>
                Bring it back…
              </a>
            )}
          </span>
        </p>
      )}
      {value.masked && (
        <p class="note">
          Values of Secrets are masked here.{' '}
          {target.reveals ? (
            <>
              <button onClick={reveal}>Show them</button> <small>The explorer logs this action.</small>
            </>
          ) : (
            'They are not shown here.'
          )}
        </p>
      )}
      {value.note && <p class="note">{value.note}</p>}
      {value.refusal && !value.revealToEdit && value.refusal !== value.note && showsValue && (
        <p class="note quiet">
          {value.refusal}{' '}
          {value.editCommand && (
            <>
              <code>{value.editCommand}</code> <CopyButton text={value.editCommand} label="Copy" />
            </>
          )}
        </p>
      )}
    </>
  );
}

function ValueTab({ route, value }: KeyProps) {
  if (!value.size) return <p class="state">The value is empty.</p>;
  if (route.tab !== 'hex' && value.text !== undefined) return <FormattedValue value={value} />;
  if (value.bytes === undefined) return null;
  return <TextViewer text={hexDump(fromBase64(value.bytes))} label="Value, as bytes" language="plain" />;
}

function KeyError({
  failure,
  route,
  keyName,
  reload,
}: {
  failure: ApiError;
  route: Route;
  keyName: Key;
  reload: () => void;
}) {
  const deletion = recentChanges.value.find((change) => change.key === keyName && change.deleted);
  const lastRevision = failure.last ?? (deletion && deletion.modified - 1);
  return (
    <ErrorPanel failure={failure}>
      {failure.code === 'compacted' && (
        <a class="button" href={href({ target: findTarget(route.target)?.past?.of.id ?? route.target, key: keyName })}>
          Show the current value
        </a>
      )}
      {failure.code === 'missing' && lastRevision && (
        <a class="button" href={href({ target: route.target, key: keyName, revision: lastRevision })}>
          Show it as it was
        </a>
      )}
      {failure.continueAt && (
        <a class="button" href={href({ target: route.target, key: keyName, revision: failure.continueAt })}>
          Search older revisions
        </a>
      )}
      {failure.code === 'missing' && (
        <a class="button" href={href({ target: route.target, folder: parentFolder(keyName) })}>
          Show its folder
        </a>
      )}
      {failure.code !== 'compacted' && <button onClick={reload}>Try again</button>}
    </ErrorPanel>
  );
}
