/** The console's only way to the node: the public REST interface. */

/** Longer than any long poll. */
const TIMEOUT_MILLIS = 45_000;

/** What the node has refused (RFC 9457); with the status 0, that it has not answered. */
class Problem extends Error {
  constructor({ status, detail, reason, metadata, effects, plan }) {
    super(detail);
    Object.assign(this, { status, reason, field: metadata?.field, effects, plan });
  }

  /** Whether the same request may succeed later. */
  get isPassing() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

let caller = { authorization: undefined, onRefused() {} };

/**
 * Has all further requests carry this header, or the one that this function resolves to. `onRefused` is called with
 * the problem when it is not good any more.
 */
export function authorize(authorization, onRefused) {
  caller = { authorization, onRefused };
}

/** Encodes twice what a browser or a server would take for path syntax even if it were encoded once. */
const segment = value =>
  encodeURIComponent(String(value).replaceAll('\\', '%5C').replace(/(^|\/)\.(?=\.*(\/|$))/g, '$1%2E'));

/** A tag for paths, which encodes what is put into them: path`topics/${name}`. */
export const path = (parts, ...values) => String.raw(parts, ...values.map(segment));

/** Leaves out parameters without a value. */
export function withQuery(target, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return given.length > 0 ? `${target}?${new URLSearchParams(given)}` : target;
}

/** Goes by the page's address, before which a proxy may have put a path. */
export const urlOf = target => new URL(`api/v1/${target}`, location.origin + new URL(document.baseURI).pathname).href;

/** Resolves to the response where it is a success, and rejects with a {@link Problem} where not. */
export async function request(method, target, { body, headers, signal, authorization = caller.authorization } = {}) {
  const credentials = typeof authorization === 'function' ? await authorization() : authorization;
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), TIMEOUT_MILLIS);
  const response = await fetch(urlOf(target), {
    method,
    headers: {
      'Accept': 'application/json, */*;q=0.1',
      'X-Requested-With': 'mq-console',
      ...(credentials && { Authorization: credentials }),
      ...(body && { 'Content-Type': 'application/json' }),
      ...headers,
    },
    body: body && JSON.stringify(body),
    cache: 'no-store',
    signal: signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal,
  }).catch(() => {
    const advice = method === 'GET' ? '' : '; look whether it was done before you try again';
    throw new Problem({ status: 0, detail: `the node does not answer${advice}` });
  }).finally(() => clearTimeout(timer));
  if (response.ok) {
    return response;
  }
  const { status } = response;
  // What a proxy answers is no JSON.
  const answer = await response.json().catch(() => ({}));
  const problem = new Problem({ detail: `the request was answered with status ${status}`, ...answer, status });
  if (status === 401 && authorization === caller.authorization) {
    caller.onRefused(problem);
  }
  throw problem;
}

async function json(method, target, options) {
  const response = await request(method, target, options);
  const answer = response.status === 204 ? undefined : await response.json();
  // A change without a warning withdraws the previous one, whose cause it may have corrected.
  if (answer?.warning || method !== 'GET') {
    dispatchEvent(new CustomEvent('mq-warning', { detail: answer?.warning }));
  }
  return answer;
}

export const api = {
  get: (target, options) => json('GET', target, options),
  delete: (target, options) => json('DELETE', target, options),
  post: (target, body, options) => json('POST', target, { body, ...options }),
  put: (target, body, options) => json('PUT', target, { body, ...options }),
  patch: (target, body, options) => json('PATCH', target, { body, ...options }),
};
