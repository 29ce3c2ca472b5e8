// Small things that several screens show.
import type {ComponentChildren} from 'preact';
import {useLayoutEffect, useRef} from 'preact/hooks';
import type {Failure} from './api';
import {say} from './ask';
import {folderOf, type Key, show} from './keys';
import {href, type Place} from './place';

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function size(bytes: number) {
  const unit = bytes < 1024 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  const number = bytes / 1024 ** unit;
  return `${unit && number < 10 ? number.toFixed(1) : Math.round(number)} ${units[unit]}`;
}

export const count = (number: number, one: string, many = `${one}s`) => `${number.toLocaleString('en')} ${number === 1 ? one : many}`;

export function Loading({what}: {what: string}) {
  return <p class="state slow" role="status">Reading {what}…</p>;
}

const titles: Record<string, string> = {
  conflict: 'The key has changed', compacted: 'This revision is gone', denied: 'Not allowed', missing: 'Not found',
  refused: 'Refused', unavailable: 'No answer', invalid: 'Invalid request', busy: 'Too many requests', unknown: 'Not signed in',
};

export function Problem({failure, children}: {failure: Failure; children?: ComponentChildren}) {
  return <div class="problem" role="alert">
    <strong>{titles[failure.code] ?? 'That did not work'}</strong>
    <p>{failure.message}</p>
    {children && <div class="buttons">{children}</div>}
  </div>;
}

// Path is where a key lies: each folder is a link.
export function Path({place, path}: {place: Place; path: Key}) {
  const folders: Key[] = [];
  for (let folder = folderOf(path); folder; folder = folderOf(folder)) folders.unshift(folder);
  const own = show(path.slice(folderOf(path).length));
  return <nav class="path" aria-label="Folders above">
    <a href={href({target: place.target, folder: ''})}>All keys</a>
    {folders.map(folder => <a key={folder} href={href({target: place.target, folder})}>{show(folder.slice(folderOf(folder).length))}</a>)}
    <h1 tabIndex={-1}>{own || (path ? '(no name)' : '')}</h1>
  </nav>;
}

// Dialog asks something. Escape and the first button leave everything as it is.
export function Dialog({title, close, children}: {title: string; close: () => void; children: ComponentChildren}) {
  const box = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => { // at once: what is typed next is for the dialog
    const dialog = box.current!;
    dialog.showModal();
    return () => dialog.close(); // gives the focus back
  }, []);
  return <dialog ref={box} aria-labelledby="dialog-title" onCancel={event => { event.preventDefault(); close(); }}>
    <h2 id="dialog-title">{title}</h2>
    {children}
  </dialog>;
}

export function Copy({text, label}: {text: string; label: string}) {
  return <button onClick={() => void navigator.clipboard.writeText(text).then(() => say('Copied.'), () => say('The browser does not allow copying.'))}>
    {label}</button>;
}
