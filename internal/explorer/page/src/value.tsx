// A key: its value, and what can be done with it.
import {useEffect, useRef, useState} from 'preact/hooks';
import {say, useAnswer} from './ask';
import {address, asFailure, at, type Failure, lastOf, type Target, type Value, valueOf} from './api';
import {Text} from './code';
import {draftOf, keep} from './drafts';
import {EditValue} from './edit';
import {HistoryOf} from './history';
import {folderOf, fromBase64, type Key, show, toBase64} from './keys';
import {afterMany, begun, changes} from './live';
import {type Move, MoveDialog} from './move';
import {Copy, count, Loading, Path, Problem, size} from './parts';
import {go, href, type Place} from './place';
import {dump, languageOf} from './text';

export type OfKey = {target: Target; place: Place; keyName: Key; value: Value; reveal: boolean};

export function KeyScreen({target, place, keyName}: {target: Target; place: Place; keyName: Key}) {
  const [reveal, setReveal] = useState(false);
  const revision = place.tab === 'history' || place.tab === 'edit' ? undefined : place.revision;
  const {answer: value, failure, again} = useAnswer(
    signal => revision ? valueOf(place.target, keyName, revision, reveal, signal) : lastOf(place.target, keyName, reveal, signal), [place.target, keyName, revision, reveal]);
  useEffect(() => changes.subscribe(([last]) => {
    const isKnown = last?.deleted && value?.until;
    if (last?.key === keyName && !revision && !isKnown && last.modified > (value?.modified ?? 0)) again();
  }), [keyName, value, revision]);
  useEffect(() => revision ? undefined : afterMany(again), [keyName, revision]);
  const watches = begun.value, known = useRef(watches);
  useEffect(() => {
    if (watches !== known.current && !revision) again();
    known.current = watches;
  }, [watches]);
  const here = {target: place.target, key: keyName, search: place.search, below: place.below};
  if (failure) return <section class="pane" aria-label="Key"><Path place={place} path={keyName}/><Gone {...{failure, place, keyName, again}}/></section>;
  if (!value) return <section class="pane" aria-label="Key"><Path place={place} path={keyName}/><Loading what="the value"/></section>;
  const props = {target, place, keyName, value, reveal}, draft = draftOf(place.target, keyName);
  const canEdit = !value.refusal && (!value.until || !!draft);
  return <section class="pane" aria-label="Key">
    <header>
      <Path place={place} path={keyName}/>
      <Facts value={value} target={place.target}/>
      <div class="bar">
        <nav class="tabs" aria-label="Views">
          {value.text !== undefined && <Tab to={{...here, revision}} isHere={!place.tab}>{textName(value)}</Tab>}
          {value.bytes && <Tab to={{...here, revision, tab: 'hex'}} isHere={place.tab === 'hex' || !place.tab && value.text === undefined}>Bytes</Tab>}
          <Tab to={{...here, tab: 'history'}} isHere={place.tab === 'history'}>History</Tab>
          {canEdit && value.text !== undefined && !revision && <Tab to={{...here, tab: 'edit'}} isHere={place.tab === 'edit'}>
            Edit{draft ? ' •' : ''}</Tab>}
        </nav>
        {!revision && !value.until && place.tab !== 'edit' && <Actions {...props}/>}
      </div>
    </header>
    <Notes {...props} show={() => setReveal(true)}/>
    {place.tab === 'history' ? <HistoryOf {...props}/> : place.tab === 'edit' && canEdit ? <EditValue {...props} again={again}/> : <Shown {...props}/>}
  </section>;
}

// A kind that the server does not know is shown by the numbers of its fields.
const textName = (value: Value) => languageOf(value) !== 'yaml' ? 'Text' : value.format === 'protobuf' && value.note ? 'Fields' : 'YAML';

function Tab({to, isHere, children}: {to: Place; isHere: boolean; children: unknown}) {
  return <a href={href(to)} aria-current={isHere ? 'page' : undefined}>{children as string}</a>;
}

function Facts({value, target}: {value: Value; target: string}) {
  const facts: [string, unknown][] = [
    ['Kind', value.kind && <>{value.kind} <small>{value.apiVersion}</small></>], ['Stored as', value.format], ['Size', size(value.size)],
    ['Revision', value.modified], ['Written', count(value.writes, 'time')],
    ['Lease', value.lease && <a href={href({target, screen: 'leases'})}>{value.lease}</a>],
  ];
  return <dl class="facts">{facts.filter(([, fact]) => fact).map(([name, fact]) => <div key={name}><dt>{name}</dt><dd>{fact as string}</dd></div>)}</dl>;
}

function Actions({target, place, keyName, value, reveal}: OfKey) {
  const [move, ask] = useState<Move>();
  return <div class="buttons">
    <Copy text={show(keyName)} label="Copy key"/>
    {!value.masked && <a class="button" download href={address(at(place.target, 'download'), {key: toBase64(keyName), reveal})}>Download</a>}
    {!target.readOnly && (['copy', 'rename', 'delete'] as const).map(verb => <button key={verb} onClick={() => ask(verb)}>
      {{copy: 'Duplicate…', rename: 'Rename…', delete: 'Delete…'}[verb]}</button>)}
    {move && <MoveDialog {...{move, place, keyName, value}} close={() => ask(undefined)}/>}
  </div>;
}

function Notes({target, place, keyName, value, show: reveal}: OfKey & {show: () => void}) {
  const command = value.refusal?.match(/^(.*) Use: (kubectl .+)$/s);
  const isEdited = place.tab === 'edit' && (!value.until || !!draftOf(place.target, keyName));
  const old = place.tab === 'history' || isEdited ? undefined : place.revision ?? value.until;
  return <>
    {old && <p class="note">{value.until ? `This key was deleted. It was last written at revision ${value.modified}.` : `This is the value as of revision ${old}.`} <span class="buttons">
      {!value.until && <a class="button" href={href({target: place.target, key: keyName})}>Show the current value</a>}
      {!target.readOnly && value.bytes !== undefined && <button onClick={() => void bringBack(place.target, keyName, value)}>Bring it back…</button>}</span></p>}
    {value.masked && <p class="note">Values of Secrets are masked here. {target.reveals
      ? <><button onClick={reveal}>Show them</button> <small>The explorer logs this action.</small></> : 'They are not shown here.'}</p>}
    {value.note && <p class="note">{value.note}</p>}
    {value.refusal && !/masked/.test(value.refusal) && value.refusal !== value.note && place.tab !== 'history' && <p class="note quiet">
      {command ? <>{command[1]} Use: <code>{command[2]}</code> <Copy text={command[2]} label="Copy"/></> : value.refusal}</p>}
  </>;
}

// bringBack makes a draft of an old value. It is compared with the present one, like any edit.
export async function bringBack(target: string, key: Key, old: Value) {
  let read: Value | undefined;
  try {
    read = await valueOf(target, key, 0, old.revealed);
  } catch (reason) {
    const {code, message} = asFailure(reason);
    if (code !== 'missing') return say(message);
  }
  keep(target, key, {read, text: old.text ?? '', bytes: old.bytes});
  go({target, key, ...(read ? {tab: 'edit'} : {screen: 'new'})});
}

function Shown({place, value}: OfKey) {
  if (!value.size) return <p class="state">The value is empty.</p>;
  if (place.tab !== 'hex' && value.text !== undefined) return <Text text={value.text} label="Value" language={languageOf(value)}/>;
  if (value.bytes === undefined) return null;
  return <Text text={dump(fromBase64(value.bytes))} label="Value, as bytes" language="plain"/>;
}

function Gone({failure, place, keyName, again}: {failure: Failure; place: Place; keyName: Key; again: () => void}) {
  const deleted = changes.value.find(change => change.key === keyName && change.deleted);
  const last = failure.last ?? (deleted && deleted.modified - 1);
  return <Problem failure={failure}>
    {failure.code === 'compacted' && <a class="button" href={href({target: place.target, key: keyName})}>Show the current value</a>}
    {failure.code === 'missing' && last && <a class="button" href={href({target: place.target, key: keyName, revision: last})}>
      Show it as it was</a>}
    {failure.code === 'missing' && <a class="button" href={href({target: place.target, folder: folderOf(keyName)})}>Show its folder</a>}
    {failure.code !== 'compacted' && <button onClick={again}>Try again</button>}
  </Problem>;
}
