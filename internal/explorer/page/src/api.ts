// The server's API as internal/explorer/api.go describes it. Keys are as keys.ts has them, but in what the
// server sends and gets: there they are base64url.
import {type Key, toBase64} from './keys';

export type Member = {
  endpoint: string; version?: string; leader?: boolean; learner?: boolean; size?: number; inUse?: number; error?: string;
};
export type Target = {
  id: string; title: string; start?: string; readOnly?: string; reveals: boolean; members?: Member[];
};
export type TargetList = {user?: string; targets: Target[]};
export type LevelLine = {
  row?: {name: string; folder?: boolean};
  end?: {next?: string; revision: number};
  error?: Refused;
};
export type SearchLine = {keys?: string[]; seen: number; done?: boolean; more?: boolean; error?: Refused};
export type Value = {
  key: string; created: number; modified: number; writes: number; lease?: string; size: number;
  format: string; apiVersion?: string; kind?: string; text?: string; bytes?: string;
  masked?: boolean; revealed?: boolean; note?: string; refusal?: string;
  // Until is the last revision at which a deleted key was there: lastOf adds it.
  until?: number;
};
export type History = {values: Value[]; compacted?: boolean; more?: boolean};
export type Change = {key: string; modified: number; created?: boolean; deleted?: boolean; more?: number};
export type Answering = {member: string; away?: string};
export type Lease = {id: string; seconds: number; granted: number; keys: string[]; more?: number; error?: Refused};
export type Edit = {key: string; modified?: number; text?: string; bytes?: string; lease?: string; seconds?: number};
export type Preview = {before: string; after: string};
export type Move = {key: string; modified: number; name: string};
export type Changed = {revision: number};

type Refused = {code: string; message: string; present?: Value; last?: number};

// Failure is an answer that is no success: what went wrong, and what to do.
export class Failure extends Error {
  constructor(readonly code: string, message: string, readonly present?: Value, readonly last?: number) { super(message); }
}

const gone = 'The explorer does not answer. If you started it with kubectl quorate ui, check that the command is still running.';

export const asFailure = (reason: unknown) =>
  reason instanceof Failure ? reason : new Failure('unavailable', reason instanceof TypeError ? gone : String(reason));

type Query = Record<string, string | number | boolean | undefined>;

export function address(path: string, query: Query = {}) {
  const given = Object.entries(query).filter(([, value]) => value).map(([name, value]) => [name, String(value)]);
  return `api/v1/${path}${given.length ? '?' : ''}${new URLSearchParams(given)}`;
}

async function request(url: string, options?: RequestInit) {
  const answer = await fetch(url, options);
  if (answer.ok) return answer;
  const text = await answer.text();
  let said: Partial<Refused>;
  try { said = JSON.parse(text); } catch { said = {}; }
  const code = said.code ?? (answer.status === 401 ? 'denied' : 'unavailable');
  throw new Failure(code, said.message ?? (text.trim().slice(0, 500) || gone), said.present, said.last);
}

export const get = async <T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> =>
  (await request(address(path, query), {signal})).json();

export const send = async <T>(method: string, path: string, body?: unknown, query?: Query): Promise<T> =>
  (await request(address(path, query), {
    method, ...(body ? {headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)} : {}),
  })).json();

// lines gives an answer's lines as they come. Whoever stops reading ends the request.
export async function* lines<T extends {error?: Refused}>(path: string, query: Query, signal: AbortSignal): AsyncGenerator<T> {
  const stop = new AbortController();
  const {body} = await request(address(path, query), {signal: AbortSignal.any([signal, stop.signal])});
  let rest = '';
  try {
    const reader = body!.pipeThrough(new TextDecoderStream()).getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const whole = (rest + part.value).split('\n');
      rest = whole.pop()!;
      for (const text of whole) if (text) yield checked(JSON.parse(text));
    }
    if (rest) yield checked(JSON.parse(rest));
  } finally {
    stop.abort();
  }
}

function checked<T extends {error?: Refused}>(line: T): T {
  if (line.error) throw new Failure(line.error.code, line.error.message, line.error.present);
  return line;
}

// at is the address of a target, or of something of it.
export const at = (target: string, what = '') => `targets/${encodeURIComponent(target)}${what && '/'}${what}`;

// whole adds what the server leaves out of a value because it is empty.
const whole = (value: Value): Value => value.size ? value : {text: '', bytes: '', ...value};

export const valueOf = async (target: string, key: Key, revision?: number, reveal?: boolean, signal?: AbortSignal) =>
  whole(await get<Value>(at(target, 'value'), {key: toBase64(key), revision, reveal}, signal));

// lastOf is the present value, or the last one of a deleted key.
export async function lastOf(target: string, key: Key, reveal: boolean, signal: AbortSignal): Promise<Value> {
  try {
    return await valueOf(target, key, 0, reveal, signal);
  } catch (reason) {
    const {last: until} = asFailure(reason);
    if (!until) throw reason;
    return {...await valueOf(target, key, until, reveal, signal), until};
  }
}

export async function historyOf(target: string, key: Key, revision: number | undefined, reveal: boolean, signal: AbortSignal): Promise<History> {
  const history = await get<History>(at(target, 'history'), {key: toBase64(key), revision, reveal}, signal);
  return {...history, values: history.values.map(whole)};
}
