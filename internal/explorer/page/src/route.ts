// Routing. The route is stored in the URL fragment, so that the back button, reloading and shared links work.

import { signal } from '@preact/signals';
import type { Key } from './keys';

export type Route = {
  // target is empty on the screen that lists all targets.
  target: string;
  // screen is the name of a view (views.tsx), or 'new' for the form that creates a key.
  screen?: string;
  // Either a folder, with its separator, or a key is shown.
  folder?: Key;
  key?: Key;
  // from is the first row of a folder's table, on its later pages.
  from?: Key;
  tab?: 'hex' | 'history' | 'edit' | 'bring-back';
  // revision selects an old value. The Revisions tab compares it with the revision `before`.
  revision?: number;
  before?: number;
  // search is the substring to search for, and below is the folder to search in.
  search?: Key;
  below?: Key;
  // in extends the search to values, and case makes it ignore case.
  in?: 'values';
  case?: 'any';
  // member selects a write-ahead log, and entry an index in it. That screen uses before and below as filters.
  member?: string;
  entry?: string;
};

const percentEncode = (key: Key) =>
  key.replace(/[^\w/:.~@,-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

const percentDecode = (text: string): Key =>
  text.replace(/%([0-9a-f]{2})/gi, (_, byte) => String.fromCharCode(parseInt(byte, 16)));

const paramNames = [
  'screen',
  'folder',
  'key',
  'from',
  'tab',
  'revision',
  'before',
  'search',
  'below',
  'in',
  'case',
  'member',
  'entry',
] as const;

export function href({ target, ...rest }: Route) {
  const query = paramNames
    .filter((name) => rest[name] !== undefined)
    .map((name) => `${name}=${percentEncode(String(rest[name]))}`);
  return `#${encodeURIComponent(target).replace('%40', '@')}${query.length ? '?' : ''}${query.join('&')}`;
}

function parseRoute(fragment: string): Route {
  const [target, query = ''] = fragment.replace(/^#/, '').split('?');
  const params: Record<string, string | number | undefined> = {};
  for (const pair of query.split('&')) {
    const [name, value = ''] = pair.split('=');
    if (!paramNames.includes(name as (typeof paramNames)[number])) continue;
    params[name] = name === 'revision' || name === 'before' ? Number(value) || undefined : percentDecode(value);
  }
  return { ...params, target: decodeURIComponent(target) } as Route;
}

export const currentRoute = signal(parseRoute(location.hash));

const syncFromLocation = () => {
  if (href(currentRoute.value) !== href(parseRoute(location.hash))) currentRoute.value = parseRoute(location.hash);
};
addEventListener('popstate', syncFromLocation);
addEventListener('hashchange', syncFromLocation);

export function navigate(route: Route, mode: 'push' | 'replace' = 'push') {
  if (href(route) === href(currentRoute.value)) return;
  history[mode === 'push' ? 'pushState' : 'replaceState'](null, '', href(route));
  currentRoute.value = route;
}
