// Client for the API defined in internal/explorer/api.go. Parameters of type Key are byte strings (see keys.ts).
// In requests and responses, keys are base64url. `make page` generates their types, in apitypes.ts.

import { signal } from '@preact/signals';
import type * as wire from './apitypes';
import { type Key, toBase64 } from './keys';

export type {
  ActiveMember,
  Change,
  Edit,
  FolderLine,
  History,
  Lease,
  LevelLine,
  Move,
  Preview,
  SearchLine,
  Snapshot,
  TargetList,
  WriteResult,
} from './apitypes';

export type Target = wire.Target & {
  // past is set by findTarget for the keys of the target `of` at an earlier revision.
  past?: { of: Target; revision: number };
};
export type Value = wire.Value & {
  // lastRevision is the last revision at which a deleted key existed. fetchLatestValue sets it.
  lastRevision?: number;
};

// ApiError is a failed request. Its message describes the problem and the remedy to the user.
export class ApiError extends Error {
  // isWrite is true if the request may have changed keys.
  isWrite = false;

  constructor(
    readonly code: string,
    message: string,
    readonly present?: Value,
    readonly last?: number,
    readonly continueAt?: number,
  ) {
    super(message);
  }
}

const unreachableMessage =
  'The explorer does not answer. If you started it with kubectl quorate ui, check that the command is still running.';

export const toApiError = (reason: unknown) =>
  reason instanceof ApiError
    ? reason
    : new ApiError('unavailable', reason instanceof TypeError ? unreachableMessage : String(reason));

type Query = Record<string, string | number | boolean | undefined>;

export function apiUrl(path: string, query: Query = {}) {
  const params = Object.entries(query)
    .filter(([, value]) => value)
    .map(([name, value]) => [name, String(value)]);
  return `api/v1/${path}${params.length ? '?' : ''}${new URLSearchParams(params)}`;
}

async function request(url: string, options?: RequestInit) {
  const response = await fetch(url, options);
  if (response.ok) return response;
  const text = await response.text();
  let body: Partial<wire.ErrorBody>;
  try {
    body = JSON.parse(text);
  } catch {
    body = {};
  }
  const code = body.code ?? (response.status === 401 ? 'denied' : 'unavailable');
  const failure = new ApiError(
    code,
    body.message ?? (text.trim().slice(0, 500) || unreachableMessage),
    body.present,
    body.last,
    body.continueAt,
  );
  failure.isWrite = !!options?.method;
  throw failure;
}

export const getJson = async <T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> =>
  (await request(apiUrl(path, query), { signal })).json();

export const sendJson = async <T>(method: string, path: string, body?: unknown, query?: Query): Promise<T> =>
  (
    await request(apiUrl(path, query), {
      method,
      ...(body ? { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) } : {}),
    })
  ).json();

// postLines sends newline-delimited JSON.
export const postLines = async <T>(path: string, lines: unknown[], signal?: AbortSignal): Promise<T> =>
  (
    await request(apiUrl(path), {
      method: 'POST',
      headers: { 'Content-Type': 'application/x-ndjson' },
      body: lines.map((line) => JSON.stringify(line)).join('\n'),
      signal,
    })
  ).json();

// streamLines yields the lines of a newline-delimited JSON response as they arrive. Leaving the loop aborts the
// request.
export async function* streamLines<T>(path: string, query: Query, signal: AbortSignal): AsyncGenerator<T> {
  for await (const text of streamText(path, query, signal)) yield throwIfError(JSON.parse(text));
}

// streamEvents yields server-sent events until it throws an ApiError. EventSource would hide the cause of a failure.
export async function* streamEvents(path: string, query: Query, signal: AbortSignal) {
  let name = '';
  for await (const text of streamText(path, query, signal)) {
    if (text.startsWith('event: ')) name = text.slice('event: '.length);
    if (!text.startsWith('data: ')) continue;
    const data = JSON.parse(text.slice('data: '.length));
    if (name === 'failed') throwIfError({ error: data });
    yield { name, data };
    name = '';
  }
  throw new ApiError('unavailable', unreachableMessage);
}

// streamText yields the lines of a response that are not empty.
async function* streamText(path: string, query: Query, signal: AbortSignal) {
  const controller = new AbortController();
  const { body } = await request(apiUrl(path, query), { signal: AbortSignal.any([signal, controller.signal]) });
  let partialLine = '';
  try {
    const reader = body!.pipeThrough(new TextDecoderStream()).getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const completeLines = (partialLine + chunk.value).split('\n');
      partialLine = completeLines.pop()!;
      for (const text of completeLines) if (text) yield text;
    }
    if (partialLine) yield partialLine;
  } finally {
    controller.abort();
  }
}

function throwIfError<T extends { error?: wire.ErrorBody }>(line: T): T {
  if (line.error) throw new ApiError(line.error.code, line.error.message, line.error.present);
  return line;
}

const knownTargets = signal<Target[]>([]);

export async function fetchTargets(signal: AbortSignal) {
  const list = await getJson<wire.TargetList>('targets', {}, signal);
  knownTargets.value = list.targets;
  return list;
}

// findTarget returns one of the targets that fetchTargets has listed, or a past revision of one.
export function findTarget(id = ''): Target | undefined {
  const [, presentID, revision] = id.match(/^(.*?)(?:@([1-9]\d*))?$/s)!;
  const of = knownTargets.value.find((target) => target.id === presentID);
  if (!of || !revision) return of;
  return {
    id,
    title: `${(of.archive && of.login?.clusterTitle) || of.title} at revision ${revision}`,
    start: of.start,
    reveals: of.reveals,
    readOnly: `These are the keys as of revision ${revision}. They cannot be changed.`,
    past: { of, revision: Number(revision) },
  };
}

// pastID returns the ID of a target's keys at a revision.
export const pastID = (target: Target, revision: number) => `${(target.past?.of ?? target).id}@${revision}`;

// findComparedCluster returns the cluster to which the keys of a snapshot or of a past revision can be brought back.
export function findComparedCluster({ snapshot, past }: Target): Target | undefined {
  if (past) return past.of.snapshot ? undefined : past.of;
  return findTarget(snapshot?.cluster);
}

// targetPath returns the API path of a target, or of one of its endpoints.
export const targetPath = (target: string, endpoint = '') =>
  `targets/${encodeURIComponent(target)}${endpoint && '/'}${endpoint}`;

// withEmptyDefaults restores the fields that the server omits from an empty value.
const withEmptyDefaults = (value: Value): Value => (value.size ? value : { text: '', bytes: '', ...value });

export const fetchValue = async (target: string, key: Key, revision?: number, reveal?: boolean, signal?: AbortSignal) =>
  withEmptyDefaults(
    await getJson<Value>(targetPath(target, 'value'), { key: toBase64(key), revision, reveal }, signal),
  );

// fetchLatestValue returns the current value of a key, or its last value if it was deleted.
export async function fetchLatestValue(target: string, key: Key, reveal: boolean, signal: AbortSignal): Promise<Value> {
  try {
    return await fetchValue(target, key, 0, reveal, signal);
  } catch (reason) {
    const { last: lastRevision } = toApiError(reason);
    if (!lastRevision) throw reason;
    return { ...(await fetchValue(target, key, lastRevision, reveal, signal)), lastRevision };
  }
}

export async function fetchHistory(
  target: string,
  key: Key,
  revision: number | undefined,
  reveal: boolean,
  signal: AbortSignal,
): Promise<wire.History> {
  const history = await getJson<wire.History>(
    targetPath(target, 'history'),
    { key: toBase64(key), revision, reveal },
    signal,
  );
  return { ...history, values: history.values.map(withEmptyDefaults) };
}
