/**
 * Signs in at the identity provider, by the authorization code flow with PKCE. The node makes the calls to the
 * provider but keeps nothing. The tab keeps an attempt, and all tabs share the tokens.
 */

import { request } from './client.js';

/**
 * @typedef {{accessToken: string, expiresInSeconds: number, refreshToken?: string, idToken?: string}} Tokens
 * @typedef {Tokens & {id: string, renewAt: number, expiresAt: number}} Session
 * @typedef {Error & {status?: number}} Problem
 */

/** The console's address, to which the provider returns. */
const redirectUri = new URL('.', document.baseURI).href;

const SESSION = `mq.provider:${redirectUri}`;
const ATTEMPT = `mq.attempt:${redirectUri}`;
const FAILURE = `mq.failure:${redirectUri}`;

/** A renewal is how the console learns that an account was disabled, so long-lived tokens are renewed early. */
const RENEWAL_MILLIS_MAX = 60_000;
const RETRY_MILLIS = 5000;

/** A change of the storage reaches other tabs later than the release of a lock does. */
const SPREAD_MILLIS = 2000;

/** @type {any} */
const ANONYMOUS = { authorization: null };

/** @type {Promise<void> | undefined} */
let renewal;

/** @returns {Session | null} */
const stored = () => JSON.parse(localStorage.getItem(SESSION) ?? 'null');

const forget = () => localStorage.removeItem(SESSION);

/**
 * @param {string} step
 * @param {object} body
 */
async function post(step, body) {
  return (await request('POST', `access/sign-in/${step}`, { ...ANONYMOUS, body })).json();
}

/**
 * Times are counted on the browser's clock, which may differ from the provider's.
 *
 * @param {Tokens & {id: string}} tokens
 */
function store(tokens) {
  const millis = tokens.expiresInSeconds * 1000;
  const renewAt = Date.now() + Math.min(millis / 2, RENEWAL_MILLIS_MAX);
  localStorage.setItem(SESSION, JSON.stringify({ ...tokens, renewAt, expiresAt: Date.now() + millis }));
}

/**
 * Keeps a text for the sign-in page, across a reload.
 *
 * @param {Error} problem
 */
const explain = problem => sessionStorage.setItem(FAILURE, problem.message);

/**
 * Forgets a session that the provider or the node has refused.
 *
 * @param {Error} problem
 */
export function abandon(problem) {
  explain(problem);
  forget();
}

export const hasFailure = () => sessionStorage.getItem(FAILURE) !== null;

/** Returns why the last attempt or session has ended, once. */
export function takeFailure() {
  const text = sessionStorage.getItem(FAILURE);
  sessionStorage.removeItem(FAILURE);
  return text;
}

/** @returns {Promise<{issuer: string} | undefined>} */
export async function find() {
  return (await (await request('GET', 'access/sign-in', ANONYMOUS)).json()).provider;
}

/** Leaves for the provider's sign-in page. */
export async function begin() {
  const { url, state, codeVerifier } = await post('begin', { redirectUri });
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ state, codeVerifier, page: location.hash }));
  location.assign(url);
}

/** If the provider has just sent the browser back, stores the tokens or the failure. Resolves to whether it has tokens. */
export async function finish() {
  const { state, code, error, error_description: text } = Object.fromEntries(new URLSearchParams(location.search));
  if (!state || !(code || error)) {
    return false;
  }
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT) ?? '{}');
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, '', redirectUri + (attempt.page ?? ''));
  try {
    // Checked first, so that a link can neither sign the user in as someone else nor put its own text on the page.
    if (state !== attempt.state) {
      throw new Error('this sign-in was not begun in this tab; sign in again');
    }
    if (error) {
      throw new Error(`the identity provider refused: ${text ? `${text} (${error})` : error}`);
    }
    store({ ...await post('redeem', { code, codeVerifier: attempt.codeVerifier, redirectUri }), id: state });
    return true;
  } catch (problem) {
    explain(/** @type {Error} */ (problem));
    return false;
  }
}

/** Renews the tokens unless another tab has. Forgets them if the provider refuses. */
async function renewIfDue() {
  const before = stored();
  if (!before || Date.now() < before.renewAt) {
    return;
  }
  const { refreshToken } = before;
  const isUnchanged = () => stored()?.refreshToken === refreshToken;
  try {
    const tokens = await post('renew', { refreshToken });
    if (stored()?.id === before.id) {
      // The first ID token stays, because the sign-out page accepts an expired one.
      store({ ...before, ...tokens, idToken: before.idToken });
    }
  } catch (caught) {
    const problem = /** @type {Problem} */ (caught);
    if (!isUnchanged()) {
      return;
    }
    if (problem.status === 401) {
      abandon(problem);
      return;
    }
    const renewAt = Math.min(Date.now() + RETRY_MILLIS, before.expiresAt);
    localStorage.setItem(SESSION, JSON.stringify({ ...before, renewAt }));
    throw problem;
  }
}

/**
 * A provider may accept a refresh token only once, so tabs take turns. A tab that has renewed keeps its turn until the
 * others can see the new tokens.
 *
 * @returns {Promise<void>}
 */
const renewInTurn = () => new Promise((resolve, reject) => {
  navigator.locks.request(SESSION, async () => {
    const before = stored()?.refreshToken;
    await renewIfDue();
    resolve();
    if (stored()?.refreshToken !== before) {
      await new Promise(done => { setTimeout(done, SPREAD_MILLIS); });
    }
  }).catch(reject);
});

/** Pages without TLS have no locks. */
function renew() {
  renewal ??= (navigator.locks ? renewInTurn() : renewIfDue()).finally(() => {
    renewal = undefined;
  });
  return renewal;
}

/**
 * Returns a function that resolves to a current Authorization header, or undefined if nobody is signed in at the
 * provider. Only requests cause renewals, so hidden tabs do not keep the provider's session alive.
 *
 * @param {() => void} onEnd called when the session has ended, also in another tab
 */
export function authorization(onEnd) {
  const id = stored()?.id;
  if (!id) {
    return undefined;
  }
  function current() {
    const session = stored();
    if (session?.id === id) {
      return session;
    }
    onEnd();
    return undefined;
  }
  addEventListener('storage', event => event.key === SESSION && current());
  return async () => {
    const session = current();
    if (session?.refreshToken && Date.now() >= session.renewAt) {
      const renewed = renew().then(current);
      // While the token is valid, a slow or absent provider delays no request.
      if (Date.now() < session.expiresAt) {
        renewed.catch(() => {});
      } else {
        await renewed;
      }
    }
    const token = current()?.accessToken;
    // The page is being left if there is no token.
    return token ? `Bearer ${token}` : new Promise(() => {});
  };
}

/** Ends the session here and at the provider. Resolves to the provider's sign-out page, if there is one. */
export async function end() {
  const session = stored();
  if (!session) {
    return undefined;
  }
  forget();
  try {
    return (await post('end', { refreshToken: session.refreshToken, idToken: session.idToken, redirectUri })).url;
  } catch (problem) {
    explain(new Error(`you may still be signed in at the provider: ${/** @type {Error} */ (problem).message}`));
    return undefined;
  }
}
