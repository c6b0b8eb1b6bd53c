import { useLayoutEffect, useState } from 'preact/hooks';
import { begin } from '../api/provider.js';
import { signInWithPassword, signInWithToken } from '../api/session.js';
import { Field, Form } from '../ui/form.js';
import { html } from '../ui/html.js';
import { Notice } from '../ui/parts.js';

const signIn = ({ user, password, token }) =>
  (token ? signInWithToken(token.trim()) : signInWithPassword(user.trim(), password));

export function SignIn({ provider, failure, onDone }) {
  const [hasToken, setHasToken] = useState(false);
  useLayoutEffect(() => document.querySelector('.sign-in input').focus(), [hasToken]);
  useLayoutEffect(() => document.querySelector('.provider button')?.focus(), []);
  return html`
    <main class="sign-in">
      <img src="console/icon.svg" alt="" width="44" height="44" />
      <h1>Sign in to mq</h1>
      <p class="muted">${location.host}</p>
      ${failure && html`<${Notice} tone="critical" text=${failure} />`}
      ${provider && html`
        <div class="card provider">
          <${Form} action=${begin} submit="Sign in at ${new URL(provider.issuer).host}" />
        </div>`}
      <div class="card">
        <${Form} key=${hasToken} action=${signIn} submit="Sign in" tone=${provider ? 'wide' : 'primary'} onDone=${onDone}>
          ${!isSecureContext && html`<${Notice} text="Without TLS, others on the network can read what you type." />`}
          ${hasToken ? html`
            <${Field} name="token" label="Token" type="password" required hint="Of mq, or of your single sign-on." />
          ` : html`
            <${Field} name="user" label="User" autocomplete="username" required />
            <${Field} name="password" label="Password" type="password" autocomplete="current-password" required />`}
        <//>
      </div>
      <button class="quiet" onClick=${() => setHasToken(!hasToken)}>
        Use a ${hasToken ? 'password' : 'token'} instead
      </button>
    </main>`;
}
