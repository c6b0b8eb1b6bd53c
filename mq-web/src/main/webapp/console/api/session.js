/** Who uses the console. It sets no cookie, so a browser has nothing to add to the requests of other sites. */

import { api, authorize, path } from './client.js';
import * as provider from './provider.js';

const STORED = `mq.session:${location.pathname}`;
const TOKEN = { label: 'console', expiresIn: '12h', session: true };

/** A cluster without a leader makes no token, and that is when its console is needed most. */
const TOKEN_PATIENCE_MILLIS = 10_000;

const stored = () => JSON.parse(sessionStorage.getItem(STORED) ?? localStorage.getItem(STORED)) ?? {};

/** What `GET access/me` says, and `canSignOut`. */
export let me;

export function basic(user, password) {
  return `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${user}:${password}`)))}`;
}

function forget() {
  sessionStorage.removeItem(STORED);
  localStorage.removeItem(STORED);
}

/** Loads the page anew, so that nothing of this user stays in it. */
function leave() {
  forget();
  location.reload();
}

let isSigningOut = false;

/** While this tab signs out, a reload would keep it from reaching the provider's sign-out page. */
function leaveProvider(problem) {
  if (isSigningOut) {
    return;
  }
  if (problem) {
    provider.abandon(problem);
  }
  location.reload();
}

async function enter(authorization, onRefused = leave) {
  me = { ...await api.get('access/me', { authorization }), canSignOut: Boolean(authorization) };
  authorize(authorization, onRefused);
}

/** Goes on as before, or as whoever the node takes the browser for. Leaves `me` undefined where one has to sign in. */
export async function resume() {
  if (await provider.finish()) {
    forget();
  }
  const { authorization } = stored();
  const ofProvider = !authorization && provider.authorization(leaveProvider);
  try {
    await (ofProvider ? enter(ofProvider, leaveProvider) : enter(authorization));
  } catch (problem) {
    // The sign-in page must be reachable while the provider is down.
    if (problem.status !== 401 && !(ofProvider && problem.reason === 'BROKER_BUSY')) {
      throw problem;
    }
    forget();
    if (ofProvider) {
      provider.abandon(problem);
    }
  }
}

/**
 * Trades the password for a token, which all tabs share. The password is never stored: where the node makes no token,
 * as for users of an identity store, it serves until the page is left.
 */
export async function signInWithPassword(user, password) {
  const asUser = { authorization: basic(user, password) };
  await enter(asUser.authorization);
  const signal = AbortSignal.timeout(TOKEN_PATIENCE_MILLIS);
  const made = await api.post('access/tokens', TOKEN, { signal }).catch(() => undefined);
  if (made) {
    const authorization = `Bearer ${made.secret}`;
    localStorage.setItem(STORED, JSON.stringify({ authorization, tokenId: made.token.id }));
    // The list waits until this node knows the new token. What stays of older ones is tried again the next time.
    await Promise.allSettled([deleteExpiredTokens(asUser)]);
    authorize(authorization, leave);
  }
}

async function deleteExpiredTokens(asUser) {
  const { tokens } = await api.get('access/tokens', asUser);
  const own = tokens.filter(token => token.owner === me.name && token.label === TOKEN.label);
  const expired = own.filter(token => Date.parse(token.expiresAt) < Date.now());
  await Promise.all(expired.map(token => api.delete(path`access/tokens/${token.id}`, asUser)));
}

/** Such a token may be good for years, so it is kept only for as long as the tab. */
export async function signInWithToken(token) {
  if (!/^[!-~]+$/.test(token)) {
    throw new Error('a token is one word of ASCII; copy it again');
  }
  const authorization = `Bearer ${token}`;
  await enter(authorization);
  sessionStorage.setItem(STORED, JSON.stringify({ authorization }));
}

/** With a token of mq, only administrators may look at tokens and rights. */
export const hasToken = () => Boolean(stored().authorization?.startsWith('Bearer mq_'));

/** Sends the password in the place of the token, until the function is called that this resolves to. */
export async function confirmPassword(password, onRefused) {
  const authorization = basic(me.name, password);
  await api.get('access/me', { authorization });
  authorize(authorization, onRefused);
  return () => authorize(stored().authorization, leave);
}

export async function signOut() {
  const { tokenId } = stored();
  forget();
  if (tokenId) {
    const signal = AbortSignal.timeout(TOKEN_PATIENCE_MILLIS);
    await Promise.allSettled([api.delete(path`access/tokens/${tokenId}`, { signal })]);
  }
  isSigningOut = true;
  const page = await provider.end();
  if (page) {
    location.assign(page);
  } else {
    leave();
  }
}
