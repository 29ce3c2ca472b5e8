// The screen that lists etcd's users and their permissions. Its types are those of etcd_users.go.

import { useEffect, useState } from 'preact/hooks';
import { type ApiError, streamLines, type Target, targetPath, toApiError } from './api';
import { ErrorPanel, formatCount, Loading } from './components';
import { formatKey, fromBase64, parentFolder } from './keys';
import { href } from './route';

type AuthState = { enabled: boolean; onlySelf?: boolean; more?: number };
type KeyPermission = { key: string; end?: string; isPrefix?: boolean; read?: boolean; write?: boolean };
type AuthUser = {
  name: string;
  etcdUser?: string;
  self?: boolean;
  admin?: boolean;
  roles?: string[];
  permissions?: KeyPermission[];
  incomplete?: boolean;
};
type UsersLine = { auth?: AuthState; users?: AuthUser[]; error?: never };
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

export function UsersScreen({ target }: { target: Target }) {
  const [reloadCount, setReloadCount] = useState(0);
  const { auth, users, isDone, failure } = useUsers(target.id, reloadCount);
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
      {users.length > 0 && (
        <div class="scroll" tabIndex={0} role="region" aria-label="Table of users">
          <table>
            <thead>
              <tr>
                <th>User</th>
                <th>Permissions</th>
              </tr>
            </thead>
            <tbody>
              {users.map((user) => (
                <UserRow key={user.name} target={target.id} user={user} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {!isDone && !failure && <Loading subject="the users" />}
      {isDone && !users.length && <p class="state">There are no users.</p>}
    </section>
  );
}

function UserRow({ target, user }: { target: string; user: AuthUser }) {
  const { name, etcdUser, roles = [], permissions = [] } = user;
  return (
    <tr>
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
          {!user.admin && !user.incomplete && !permissions.length && <li>None</li>}
        </ul>
      </td>
    </tr>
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
