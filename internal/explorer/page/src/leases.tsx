// Leases, and the keys that end with them.
import {useEffect, useState} from 'preact/hooks';
import {asFailure, at, type Failure, type Lease, lines} from './api';
import {fromBase64, show} from './keys';
import {count, Loading, Problem} from './parts';
import {href} from './place';

export function Leases({target}: {target: string}) {
  const [{leases, isDone, failure}, set] = useState<{leases: Lease[]; isDone?: boolean; failure?: Failure}>({leases: []});
  const [turn, again] = useState(0);
  useEffect(() => {
    const stop = new AbortController(), leases: Lease[] = [];
    const read = async () => {
      for await (const lease of lines<Lease>(at(target, 'leases'), {}, stop.signal)) leases.push(lease);
      set({leases, isDone: true});
    };
    read().catch(reason => { if (!stop.signal.aborted) set({leases, failure: asFailure(reason)}); });
    return () => stop.abort();
  }, [target, turn]);
  return <section class="pane wide" aria-label="Leases">
    <div class="bar"><h1 tabIndex={-1}>Leases</h1><button onClick={() => again(turn + 1)}>Refresh</button></div>
    <p class="quiet">A lease expires after its TTL unless a client keeps it alive. etcd then deletes its keys.</p>
    {failure && <Problem failure={failure}/>}
    {!isDone && !failure && <Loading what="the leases"/>}
    {isDone && !leases.length && <p class="state">There are no leases.</p>}
    {leases.length > 0 && <div class="scroll" tabIndex={0} role="region" aria-label="Table of leases"><table>
      <thead><tr><th>Lease</th><th class="number">Expires in</th><th class="number extra">Granted for</th><th>Keys</th></tr></thead>
      <tbody>{leases.map(({id, seconds, granted, keys, more = 0}) => <tr key={id}>
        <th><code>{id}</code></th><td class="number">{seconds} s</td><td class="number extra">{granted} s</td>
        <td>{keys.length ? <details open={keys.length < 6}><summary>{count(keys.length + more, 'key')}</summary><ul>
          {keys.map(fromBase64).map(key => <li key={key}><a href={href({target, key})}><bdi>{show(key)}</bdi></a></li>)}
          {more > 0 && <li>and {more} more</li>}</ul></details> : 'none'}</td>
      </tr>)}</tbody></table></div>}
  </section>;
}
