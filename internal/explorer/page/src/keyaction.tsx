// The dialog that duplicates, renames or deletes a key. Each request includes the revision that was read, so that
// the server can detect conflicts.

import { useState } from 'preact/hooks';
import { type ApiError, sendJson, targetPath, toApiError, type Value, type WriteResult } from './api';
import { Dialog, ErrorPanel } from './components';
import { formatKey, type Key, parentFolder, parseKey, toBase64 } from './keys';
import { notify } from './notification';
import { navigate, type Route } from './route';

export type KeyAction = 'copy' | 'rename' | 'delete';

const labels = {
  copy: { title: 'Duplicate this key', button: 'Duplicate', done: 'Duplicated.' },
  rename: { title: 'Rename this key', button: 'Rename', done: 'Renamed.' },
  delete: { title: 'Delete this key?', button: 'Delete', done: 'Deleted.' },
};

export function KeyActionDialog({
  action,
  route,
  keyName,
  value,
  onClose,
}: {
  action: KeyAction;
  route: Route;
  keyName: Key;
  value: Value;
  onClose: () => void;
}) {
  const { target } = route;
  const { title, button, done } = labels[action];
  const [name, setName] = useState(formatKey(keyName));
  const [failure, setFailure] = useState<ApiError>();
  const submit = async () => {
    const key = toBase64(keyName);
    const { modified } = value;
    const newKey = parseKey(name);
    try {
      if (action === 'delete')
        await sendJson<WriteResult>('DELETE', targetPath(target, 'value'), undefined, { key, modified });
      else await sendJson<WriteResult>('POST', targetPath(target, action), { key, modified, name: toBase64(newKey) });
      notify(done);
      onClose();
      navigate({ target, ...(action === 'delete' ? { folder: parentFolder(keyName) } : { key: newKey }) });
    } catch (reason) {
      setFailure(toApiError(reason));
    }
  };
  return (
    <Dialog title={title} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        {action === 'delete' ? (
          <p>
            <code>{formatKey(keyName)}</code>
          </p>
        ) : (
          <label>
            New name{' '}
            <input
              value={name}
              onInput={(event) => setName(event.currentTarget.value)}
              autocomplete="off"
              spellcheck={false}
              onFocus={({ currentTarget: input }) =>
                input.setSelectionRange(input.value.lastIndexOf('/') + 1, input.value.length)
              }
            />
          </label>
        )}
        <p class="quiet">
          {action === 'delete'
            ? 'Its history stays until etcd compacts it: until then the value can be brought back.'
            : action === 'copy'
              ? 'The new key has the same value, and no lease.'
              : 'Programs that look for the old name will not find it.'}
        </p>
        {failure && <ErrorPanel failure={failure} />}
        <div class="buttons">
          <button type="button" onClick={onClose}>
            Cancel
          </button>
          <button
            type="submit"
            class={action === 'delete' ? 'main danger' : 'main'}
            disabled={action !== 'delete' && parseKey(name) === keyName}
          >
            {button}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
