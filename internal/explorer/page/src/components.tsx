// Components and formatters that several screens share.

import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ApiError } from './api';
import { splitAtDocsLinks } from './docslinks';
import { formatKey, type Key, parentFolder, parseKey } from './keys';
import { clusterStatus, interruption } from './monitor';
import { notify } from './notification';
import { runningReloads } from './request';
import { href, navigate, type Route } from './route';

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function formatSize(bytes: number) {
  const unit = bytes < 1024 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  const number = bytes / 1024 ** unit;
  return `${unit && number < 10 ? number.toFixed(1) : Math.round(number)} ${units[unit]}`;
}

export const formatCount = (number: number, singular: string, plural = `${singular}s`) =>
  `${number.toLocaleString('en')} ${number === 1 ? singular : plural}`;

// Loading stands in for content that has not arrived. A fast response replaces it before it becomes visible.
export function Loading({ subject, detail }: { subject: string; detail?: string }) {
  return (
    <p class="state loading" role="status">
      Loading {subject}… {detail}
    </p>
  );
}

// Reloading says, above all views, that content on the screen is about to be replaced.
export function Reloading() {
  if (!runningReloads.value) return null;
  return (
    <div class="reloading">
      <Loading subject="newer data" detail="This view may be out of date." />
    </div>
  );
}

// Message shows a text from the server, with links to the documentation that it names.
export function Message({ text = '' }: { text?: string }) {
  const docsURL = document.querySelector<HTMLMetaElement>('meta[name=docs]')!.content;
  return (
    <>
      {splitAtDocsLinks(text, docsURL).map((part, i) =>
        i % 2 ? (
          <a key={i} class="docs" href={part} target="_blank" rel="noreferrer">
            {part}
          </a>
        ) : (
          part
        ),
      )}
    </>
  );
}

const errorTitles: Record<string, string> = {
  conflict: 'The key has changed',
  compacted: 'This revision is gone',
  denied: 'Not allowed',
  missing: 'Not found',
  refused: 'Refused',
  full: 'The database is full',
  unavailable: 'No answer',
  hibernated: 'The cluster is hibernated',
  deleted: 'The cluster was deleted',
  invalid: 'Invalid request',
  archive: 'The archive cannot be read',
  busy: 'Too many requests',
  unknown: 'Not signed in',
};

// isExplained is true for a failed read whose cause is in the banner. While the status loads, that is assumed.
export const isExplained = ({ code, isWrite }: ApiError) =>
  code === 'unavailable' && !isWrite && (!clusterStatus.value || !!interruption.value);

export function ErrorPanel({ failure, children }: { failure: ApiError; children?: ComponentChildren }) {
  if (isExplained(failure))
    return clusterStatus.value ? (
      <div class="state bar unavailable">
        This view needs members that serve clients. <div class="buttons">{children}</div>
      </div>
    ) : (
      <Loading subject="the cluster's status" />
    );
  return (
    <div class="problem" role="alert">
      <strong>{errorTitles[failure.code] ?? 'That did not work'}</strong>
      <p>
        <Message text={failure.message} />
      </p>
      {children && <div class="buttons">{children}</div>}
    </div>
  );
}

// Breadcrumbs shows the path of a key, with a link for each folder.
export function Breadcrumbs({ route, path }: { route: Route; path: Key }) {
  const folders: Key[] = [];
  for (let folder = parentFolder(path); folder; folder = parentFolder(folder)) folders.unshift(folder);
  const baseName = formatKey(path.slice(parentFolder(path).length));
  return (
    <nav class="path" aria-label="Folders above">
      {path && <a href={href({ target: route.target, folder: '' })}>All keys</a>}
      {folders.map((folder) => (
        <a key={folder} href={href({ target: route.target, folder })}>
          {formatKey(folder.slice(parentFolder(folder).length))}
        </a>
      ))}
      <h1 tabIndex={-1}>{baseName || (path ? '(no name)' : 'All keys')}</h1>
    </nav>
  );
}

// PrefixForm changes the folder of the route. If the prefix is the same, it calls onRepeat.
export function PrefixForm({ route, label, onRepeat }: { route: Route; label: string; onRepeat: () => void }) {
  const prefix = route.folder ?? '';
  const [text, setText] = useState(formatKey(prefix));
  useEffect(() => setText(formatKey(prefix)), [prefix]);
  return (
    <form
      class="bar prefix"
      onSubmit={(event) => {
        event.preventDefault();
        if (parseKey(text) === prefix) onRepeat();
        else navigate({ ...route, folder: parseKey(text) });
      }}
    >
      <label for="find">Prefix</label>
      <input
        id="find"
        value={text}
        placeholder="All keys"
        spellcheck={false}
        autocomplete="off"
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <button type="submit">{label}</button>
    </form>
  );
}

// Dialog is a modal dialog. Escape closes it without a change.
export function Dialog({
  title,
  onClose,
  children,
}: {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}) {
  const dialogRef = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    // Open it synchronously, so that the next keystroke goes to the dialog.
    const dialog = dialogRef.current!;
    dialog.showModal();
    return () => dialog.close(); // Closing restores the focus.
  }, []);
  return (
    <dialog
      ref={dialogRef}
      aria-labelledby="dialog-title"
      onCancel={(event) => {
        if (event.target !== event.currentTarget) return; // A file input sends this event too.
        event.preventDefault();
        onClose();
      }}
    >
      <h2 id="dialog-title">{title}</h2>
      {children}
    </dialog>
  );
}

export function CopyButton({ text, label }: { text: string; label: string }) {
  return (
    <button
      onClick={() =>
        void navigator.clipboard.writeText(text).then(
          () => notify('Copied.'),
          () => notify('The browser does not allow copying.'),
        )
      }
    >
      {label}
    </button>
  );
}
