// The screen that lists leases and their attached keys.

import { formatAge, useAge } from './age';
import { type Lease, streamLines, type Target, targetPath } from './api';
import { ErrorPanel, formatCount, Loading } from './components';
import { formatKey, fromBase64 } from './keys';
import { useRequest } from './request';
import { href } from './route';

function ReadAge({ time }: { time: Date }) {
  return <span class="quiet">Read {formatAge(useAge(time))}</span>;
}

export function LeasesScreen({ target: { id: target, snapshot } }: { target: Target }) {
  const { result, failure, reload } = useRequest(
    async (signal) => {
      const leases: Lease[] = [];
      for await (const lease of streamLines<Lease>(targetPath(target, 'leases'), {}, signal)) leases.push(lease);
      return { leases, time: new Date() };
    },
    [target],
  );
  const leases = result?.leases ?? [];
  return (
    <section class="pane wide" aria-label="Leases">
      <div class="bar">
        <h1 tabIndex={-1}>Leases</h1>
        <div class="bar">
          {result && !snapshot && <ReadAge time={result.time} />}
          <button onClick={reload}>Refresh</button>
        </div>
      </div>
      <p class="quiet">A lease expires after its TTL unless a client keeps it alive. etcd then deletes its keys.</p>
      {failure && <ErrorPanel failure={failure} />}
      {!result && !failure && <Loading subject="the leases" />}
      {result && !leases.length && <p class="state">There are no leases.</p>}
      {leases.length > 0 && (
        <div class="scroll" tabIndex={0} role="region" aria-label="Table of leases">
          <table>
            <thead>
              <tr>
                <th>Lease</th>
                {!snapshot && <th class="number">Expires in</th>}
                <th class="number extra">Granted for</th>
                <th>Keys</th>
              </tr>
            </thead>
            <tbody>
              {leases.map(({ id, seconds, granted, keys, more = 0 }) => (
                <tr key={id}>
                  <th>
                    <code>{id}</code>
                  </th>
                  {!snapshot && <td class="number">{seconds} s</td>}
                  <td class="number extra">{granted} s</td>
                  <td>
                    {keys.length ? (
                      <details open={keys.length < 6}>
                        <summary>{formatCount(keys.length + more, 'key')}</summary>
                        <ul>
                          {keys.map(fromBase64).map((key) => (
                            <li key={key}>
                              <a href={href({ target, key })}>
                                <bdi>{formatKey(key)}</bdi>
                              </a>
                            </li>
                          ))}
                          {more > 0 && <li>and {more} more</li>}
                        </ul>
                      </details>
                    ) : (
                      'none'
                    )}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}
