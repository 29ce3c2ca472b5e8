// Finding keys: by how they begin, at once, or by any part of their name, by reading all of them.
import {useEffect, useRef, useState} from 'preact/hooks';
import {asFailure, at, type Failure, type LevelLine, lines, type SearchLine} from './api';
import {count, Problem} from './parts';
import {fromBase64, type Key, show, toBase64, typed} from './keys';
import {go, href, type Place} from './place';

// begins gives the first key or folder that begins so.
async function begins(target: string, text: Key): Promise<Place | undefined> {
  const prefix = text.slice(0, text.lastIndexOf('/') + 1);
  const query = {prefix: toBase64(prefix), from: toBase64(text), limit: 1};
  for await (const {row} of lines<LevelLine>(at(target, 'level'), query, new AbortController().signal)) {
    if (!row) continue;
    if (text === prefix) return {target, folder: text};
    const path = prefix + fromBase64(row.name) + (row.folder ? '/' : '');
    return path.startsWith(text) ? {target, ...(row.folder ? {folder: path} : {key: path})} : undefined;
  }
}

// startingWith gives some keys and folders that begin with what was typed.
async function startingWith(target: string, text: Key, signal: AbortSignal) {
  const prefix = text.slice(0, text.lastIndexOf('/') + 1), found: Key[] = [];
  for await (const {row} of lines<LevelLine>(at(target, 'level'), {prefix: toBase64(prefix), from: toBase64(text), limit: 12}, signal)) {
    const path = row && prefix + fromBase64(row.name) + (row.folder ? '/' : '');
    if (path?.startsWith(text) && path !== text) found.push(path);
  }
  return found;
}

export function Find({place}: {place: Place}) {
  const box = useRef<HTMLInputElement>(null);
  const [failure, fail] = useState<Failure>();
  const [text, type] = useState(''), [offered, offer] = useState<Key[]>([]);
  useEffect(() => {
    if (!text) return offer([]);
    const stop = new AbortController();
    const soon = setTimeout(() => void startingWith(place.target, typed(text), stop.signal).then(offer, () => {}), 150);
    return () => { clearTimeout(soon); stop.abort(); };
  }, [text, place.target]);
  const search = (key: Key) => { if (key) go({...place, search: key, below: place.below}); };
  const jump = async () => {
    const key = typed(box.current!.value.trim());
    fail(undefined);
    if (place.below) return search(key);
    try {
      const found = await begins(place.target, key);
      if (!found) return search(key);
      go(found);
      box.current!.value = '';
      type('');
      document.getElementById('tree')?.focus();
    } catch (reason) {
      fail(asFailure(reason));
    }
  };
  useEffect(() => { box.current!.value = show(place.search ?? ''); }, [place.search]);
  const {below} = place;
  return <form class="find" role="search" onSubmit={event => { event.preventDefault(); void jump(); }}>
    <input id="find" ref={box} type="search" aria-label="Key, beginning of a key, or part of one" placeholder="Find a key"
      onInput={event => type(event.currentTarget.value)} list="offered" autocomplete="off" autocapitalize="off" spellcheck={false} aria-keyshortcuts="/"/>
    <datalist id="offered">{offered.map(key => <option key={key} value={show(key)}/>)}</datalist>
    <button type="submit" title="Go to the first key that starts with this text">Go</button>
    <button type="button" title="Search for this text in key names" onClick={() => search(typed(box.current!.value.trim()))}>Search</button>
    {below && <p class="below">Searches below <bdi>{show(below)}</bdi>
      <button type="button" onClick={() => go({...place, below: undefined})}>Search everywhere</button></p>}
    {failure && <Problem failure={failure}/>}
  </form>;
}

type Found = {keys: Key[]; seen: number; state: 'going' | 'done' | 'stopped'; isCut?: boolean; failure?: Failure};

export function Results({place, text}: {place: Place; text: Key}) {
  const [found, set] = useState<Found>({keys: [], seen: 0, state: 'going'});
  const stop = useRef(new AbortController());
  useEffect(() => {
    const mine = stop.current = new AbortController();
    void read(place.target, text, place.below ?? '', mine.signal, set);
    return () => mine.abort();
  }, [place.target, text, place.below]);
  const {keys, seen, state, failure, isCut} = found;
  const where = place.below ? `below ${show(place.below)}` : 'in all keys';
  const deleted = <a href={href({target: place.target, key: text})}>Look for a deleted key of this name</a>;
  return <section class="results" aria-label="Search results">
    <div class="bar">
      <p role="status"><strong>{isCut ? `The first ${keys.length}` : keys.length.toLocaleString('en')} found</strong> {where}
        <small>{count(seen, 'key')} read{state === 'going' ? '…' : state === 'stopped' ? ', then stopped' : ''}</small></p>
      {state === 'going' && <button onClick={() => { stop.current.abort(); set({...found, state: 'stopped'}); }}>Stop</button>}
      <button onClick={() => go({...place, search: undefined, below: undefined})} aria-keyshortcuts="Escape">Close</button>
    </div>
    {failure && <Problem failure={failure}/>}
    {state === 'done' && !keys.length && !failure && <p class="state">No key has <code>{show(text)}</code> in its name{place.below
      ? <>. <a href={href({...place, below: undefined})}>Search in all keys</a></>
      : <>. The search is case-sensitive. {deleted}</>}</p>}
    {state === 'done' && keys.length > 0 && !keys.includes(text) && !place.below && <p class="state">{deleted}</p>}
    <ul onKeyDown={walk}>{keys.map(key => <li key={key}>
      <a href={href({target: place.target, key, search: text, below: place.below})} aria-current={key === place.key || undefined}>
        <Match text={show(key)} part={show(text)}/></a>
    </li>)}</ul>
  </section>;
}

async function read(target: string, text: Key, below: Key, signal: AbortSignal, set: (found: Found) => void) {
  let found: Found = {keys: [], seen: 0, state: 'going'};
  set(found);
  try {
    const query = {prefix: toBase64(below), text: toBase64(text)};
    for await (const {keys = [], seen, done, more} of lines<SearchLine>(at(target, 'search'), query, signal)) {
      found = {keys: keys.length ? found.keys.concat(keys.map(fromBase64)) : found.keys, seen, state: done ? 'done' : 'going', isCut: more};
      set(found);
    }
  } catch (reason) {
    if (!signal.aborted) set({...found, state: 'done', failure: asFailure(reason)});
  }
}

// walk lets the arrows go through the results, as they do in the tree.
function walk(event: KeyboardEvent) {
  const to = {ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling'}[event.key] as 'nextElementSibling' | undefined;
  const next = to && (event.target as HTMLElement).closest('li')?.[to]?.querySelector('a');
  if (!next) return;
  event.preventDefault();
  next.focus();
}

function Match({text, part}: {text: string; part: string}) {
  const from = text.indexOf(part);
  return from < 0 ? <bdi>{text}</bdi> : <bdi>{text.slice(0, from)}<mark>{part}</mark>{text.slice(from + part.length)}</bdi>;
}
