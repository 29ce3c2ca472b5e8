// The screen that lists etcd's users with their permissions, limits and load.

import { useEffect, useState } from 'preact/hooks';
import { type ApiError, streamLines, type Target, targetPath, toApiError } from './api';
import type { AuthState, AuthUser, KeyPermission, LoadSample, UserLimits, UsersLine } from './apitypes';
import { formatNumber } from './charts';
import { ErrorPanel, formatCount, formatSize, Loading, Message } from './components';
import { formatKey, fromBase64, parentFolder } from './keys';
import { poll } from './monitor';
import { href } from './route';
import { noLoad, sumLoad, type UserLoad } from './userload';

// An unlisted row is a name that causes load, but is not in the list of users.
type Row = AuthUser & { isUnlisted?: boolean };
type Listing = { auth?: AuthState; users: AuthUser[]; isDone?: boolean; failure?: ApiError };

const formatName = (encoded: string) => formatKey(fromBase64(encoded));

function useUsers(target: string, reloadCount: number) {
  const [listing, setListing] = useState<Listing>({ users: [] });
  useEffect(() => {
    const controller = new AbortController();
    const load = async () => {
      setListing({ users: [] });
      for await (const line of streamLines<UsersLine>(targetPath(target, 'users'), {}, controller.signal))
        setListing(({ auth, users }) => ({ auth: auth ?? line.auth, users: users.concat(line.users ?? []) }));
      setListing((listing) => ({ ...listing, isDone: true }));
    };
    load().catch((reason) => {
      if (!controller.signal.aborted) setListing((listing) => ({ ...listing, failure: toApiError(reason) }));
    });
    return () => controller.abort();
  }, [target, reloadCount]);
  return listing;
}

const loadPauseMs = 2000;
const rateWindowMs = 10_000;

const loadColumns: { field: keyof UserLoad; title: string; format: (value: number) => string }[] = [
  { field: 'seconds', title: 'Time', format: (value) => `${formatNumber(value * 1000)} ms/s` },
  { field: 'requests', title: 'Requests', format: (value) => `${formatNumber(value)}/s` },
  { field: 'readBytes', title: 'Read', format: (value) => `${formatSize(value)}/s` },
  { field: 'writtenBytes', title: 'Written', format: (value) => `${formatSize(value)}/s` },
  { field: 'watches', title: 'Watches', format: (value) => value.toLocaleString('en') },
  { field: 'refusals', title: 'Refusals', format: (value) => value.toLocaleString('en') },
];

function useLoad(target: Target) {
  const [{ samples, failure }, setState] = useState<{ samples: LoadSample[]; failure?: ApiError }>({ samples: [] });
  useEffect(() => {
    setState({ samples: [] });
    if (target.snapshot) return;
    return poll<LoadSample>(targetPath(target.id, 'users/load'), loadPauseMs, (sample, failure) =>
      setState(({ samples }) => {
        if (!sample) return { samples: [], failure };
        const recent = samples.filter(({ time }) => Date.parse(sample.time) - Date.parse(time) <= rateWindowMs);
        return { samples: [...(recent.length ? recent : samples.slice(-1)), sample] };
      }),
    );
  }, [target.id]);
  const isReported = samples.at(-1)?.members.some((member) => member.users);
  return { ...sumLoad(samples), isReported, failure };
}

function LoadWarning({ load }: { load: ReturnType<typeof useLoad> }) {
  if (load.failure)
    return (
      <p class="note">
        The load cannot be read. <Message text={load.failure.message} />
      </p>
    );
  if (load.outdated.length)
    return (
      <p class="note">
        These members need an update: {load.outdated.join(', ')}. They count neither time nor reads, and limits on reads
        and space are not in force there.
      </p>
    );
  if (!load.users.size || !load.missing.length) return null;
  return <p class="note">The load is incomplete: there are no figures from {load.missing.join(', ')}.</p>;
}

function describeLimits({ requestsPerSecond, readBytesPerSecond, writtenBytesPerSecond, spaceBytes }: UserLimits) {
  const rates = [
    requestsPerSecond && formatCount(requestsPerSecond, 'request'),
    readBytesPerSecond && `${formatSize(readBytesPerSecond)} of reads`,
    writtenBytesPerSecond && `${formatSize(writtenBytesPerSecond)} of writes`,
  ].filter(Boolean);
  const limits = [
    rates.length && `${rates.join(' and ')} per second on each member`,
    spaceBytes && `${formatSize(spaceBytes)} of space`,
  ];
  return limits.filter(Boolean).join('; ');
}

export function UsersScreen({ target }: { target: Target }) {
  const [reloadCount, setReloadCount] = useState(0);
  const { auth, users, isDone, failure } = useUsers(target.id, reloadCount);
  const load = useLoad(target);
  const [sortField, setSortField] = useState<keyof UserLoad>();
  const findLoad = ({ name }: Row) => load.users.get(name) ?? noLoad;
  const rows: Row[] = [...users];
  if (isDone && !auth?.onlySelf) {
    const listed = new Set(users.map(({ name }) => name));
    for (const [name, { requests, watches }] of load.users)
      if (!listed.has(name) && (requests || watches)) rows.push({ name, isUnlisted: true });
  }
  if (sortField) rows.sort((a, b) => findLoad(b)[sortField] - findLoad(a)[sortField]);
  const columns = load.isReported ? loadColumns : [];
  return (
    <section class="pane wide users" aria-label="Users">
      <div class="bar">
        <h1 tabIndex={-1}>Users</h1>
        <button onClick={() => setReloadCount(reloadCount + 1)}>Refresh</button>
      </div>
      {auth && (
        <p class={auth.enabled ? 'quiet' : 'note'}>
          {auth.enabled
            ? 'Authentication is on. Each user has the permissions of its roles.'
            : 'Authentication is off. Every client that can connect may read and write all keys.'}
        </p>
      )}
      {auth?.onlySelf && <p class="note">Only the current user is shown. etcd lists the others only for an admin.</p>}
      {auth?.more && <p class="note">The list omits {formatCount(auth.more, 'user')}. Use etcdctl user list.</p>}
      {failure && <ErrorPanel failure={failure} />}
      {rows.length > 0 && <LoadWarning load={load} />}
      {rows.length > 0 && (
        <div class="scroll" tabIndex={0} role="region" aria-label="Table of users">
          <table>
            <thead>
              <tr>
                <th>User</th>
                <th>Permissions</th>
                {columns.map(({ field, title }) => (
                  <th key={field} class="number" aria-sort={field === sortField ? 'descending' : undefined}>
                    <button
                      title="Sort by this column"
                      onClick={() => setSortField(field === sortField ? undefined : field)}
                    >
                      {title}
                    </button>
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((user) => (
                <tr key={user.name}>
                  <UserCells target={target.id} user={user} />
                  {columns.map(({ field, title, format }) => (
                    <td key={field} class="number" data-title={title}>
                      {load.users.size ? format(findLoad(user)[field]) : '…'}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {rows.length > 0 && load.isReported !== undefined && (
        <p class="quiet">
          {load.isReported
            ? 'The load is the sum over the members. Refusals count since each member started.'
            : 'No member reports the load of each user. That needs the metrics of an EtcdCluster.'}
        </p>
      )}
      {!isDone && !failure && <Loading subject="the users" />}
      {isDone && !rows.length && <p class="state">There are no users.</p>}
    </section>
  );
}

function UserCells({ target, user }: { target: string; user: Row }) {
  const { name, etcdUser, roles = [], permissions = [] } = user;
  return (
    <>
      <th>
        <bdi>{etcdUser ?? formatName(name)}</bdi> {etcdUser && <span class="badge">EtcdUser</span>}{' '}
        {user.self && <span class="badge">current user</span>}
        {etcdUser && <small>{formatName(name)}</small>}
        {roles.some((role) => !etcdUser || role !== name) && <small>Roles: {roles.map(formatName).join(', ')}</small>}
      </th>
      <td>
        <ul>
          {user.admin && (
            <li>
              <span class="access">Admin</span> <span>all keys, users and maintenance</span>
            </li>
          )}
          {permissions.map((permission, index) => (
            <li key={index}>
              <span class="access">{!permission.write ? 'Read' : permission.read ? 'Read, write' : 'Write'}</span>{' '}
              <PermittedKeys target={target} permission={permission} />
            </li>
          ))}
          {user.incomplete && <li>The list is incomplete. Use etcdctl user get --detail.</li>}
          {!user.admin && !user.incomplete && !permissions.length && (
            <li>{user.isUnlisted ? 'Not in the list of users' : 'None'}</li>
          )}
          {user.limits && (
            <li>
              <span class="access">Limit</span> <span>{describeLimits(user.limits)}</span>
            </li>
          )}
        </ul>
      </td>
    </>
  );
}

function PermittedKeys({ target, permission }: { target: string; permission: KeyPermission }) {
  const key = fromBase64(permission.key);
  const end = fromBase64(permission.end ?? '');
  if (permission.isPrefix && !key) return <span>all keys</span>;
  const folder = key.endsWith('/') ? key : parentFolder(key);
  return (
    <span>
      {permission.isPrefix ? 'prefix' : end ? 'from' : 'key'}{' '}
      <a href={href(permission.isPrefix || end ? { target, folder } : { target, key })}>
        <bdi>{formatKey(key)}</bdi>
      </a>
      {end > '\0' && (
        <>
          , before <bdi>{formatKey(end)}</bdi>
        </>
      )}
    </span>
  );
}
