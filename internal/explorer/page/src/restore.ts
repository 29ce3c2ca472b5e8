import { fetchValue, toApiError, type Value } from './api';
import { storeDraft } from './drafts';
import type { Key } from './keys';
import { notify } from './notification';
import { navigate } from './route';

// startRestore creates a draft from an old value and opens it. The user reviews it against the current value, like
// any edit.
export async function startRestore(target: string, key: Key, oldValue: Value) {
  let original: Value | undefined;
  try {
    original = await fetchValue(target, key, 0, oldValue.revealed);
  } catch (reason) {
    const { code, message } = toApiError(reason);
    if (code !== 'missing') return notify(message);
  }
  storeDraft(target, key, { original, text: oldValue.text ?? '', bytes: oldValue.bytes });
  navigate({ target, key, ...(original ? { tab: 'edit' } : { screen: 'new' }) });
}
