import { useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { basic, me, signInWithPassword } from '../../api/session.js';
import { Confirmation, FormDialog, openDialog, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Text } from '../../ui/parts.js';
import { buttons } from '../../ui/table.js';
import { badges, DeleteButton, Entries } from './entries.js';

const COLUMNS = [
  { label: 'User', cell: user => html`<strong><${Text} value=${user.name} /></strong>` },
  { label: 'Roles', cell: user => badges(user.roles) },
  { label: 'Signs in by', look: 'minor', cell: signsInBy },
  buttons(user => (user.isLocked ? html`<${FreeButton} name=${user.name} />` : html`
    <${Opener} class="small" aria-label="Edit ${user.name}" dialog=${EditUser} with=${{ user }}>Edit<//>
    <${DeleteButton} what="user ${user.name}" target=${path`access/users/${user.name}`}>
      Their password and tokens stop working, and their open calls end. Nobody can sign in under the name until it is added again.
      Tokens that they created for others stay valid, and the list of tokens names their creator.
    <//>`)),
];

function signsInBy({ isLocked, hasPassword, hasScram }) {
  if (isLocked) {
    return 'Nothing: deleted, and the name is locked';
  }
  return hasPassword ? `Password${hasScram ? ', SCRAM' : ''}` : 'Token or certificate';
}

function FreeButton({ name }) {
  const action = () => api.delete(path`access/users/${name}?forget=true`).then(() => `Freed the name ${name}`);
  const children = 'A certificate, a provider or an identity store can then sign in under it, without the former deny rules and quota.';
  return html`
    <${Opener} class="small" aria-label="Free the name ${name}" dialog=${Confirmation}
        with=${{ title: `Free the name ${name}?`, submit: 'Free', action, children }}>Free the name<//>`;
}

const rowsOf = ({ users, deleted = [] }) => [...users, ...deleted.map(name => ({ name, roles: [], isLocked: true }))];

export const Users = () => html`
  <${Entries} noun="user" columns=${COLUMNS} adding=${AddUser} rowsOf=${rowsOf}
      command="mq user add alice --role viewer" />`;

/** Only commas separate roles, because a role's name may contain spaces. */
const rolesIn = (text = '') => text.split(',').map(role => role.trim()).filter(Boolean);

const NewPassword = field => html`<${Field} name="password" type="password" autocomplete="new-password" ...${field} />`;

const Roles = ({ roles = [] }) => html`
  <${Field} name="roles" label="Roles" initial=${roles.join(', ')}
      hint="Any of admin, operator, publisher, consumer, viewer, and those that rules name, with commas." />`;

function AddUser() {
  // The confirmation holds only for the name that the node has refused.
  const [contested, setContested] = useState();
  async function add({ takeOver, ...user }) {
    try {
      await api.post('access/users', { ...user, roles: rolesIn(user.roles), takeOver: Boolean(takeOver) && user.name === contested });
    } catch (problem) {
      if (problem.message.includes('--take-over')) {
        setContested(user.name);
      }
      throw problem;
    }
    return `Added ${user.name}`;
  }
  return html`
    <${FormDialog} title="Add a user" submit="Add" action=${add}>
      <${Field} name="name" label="Name" required />
      <${NewPassword} label="Password" hint="None for a program that comes with a token or a certificate." />
      <${Roles} />
      ${contested && html`
        <label key=${contested}><input type="checkbox" name="takeOver" /> Take over the other user's topics and groups</label>`}
    <//>`;
}

/** A new password also ends the session of this browser, if it is the user's own. */
async function afterPasswordChange({ name, tokens }, password) {
  const isOwn = password && name === me.name;
  if (isOwn) {
    await signInWithPassword(name, password);
  }
  if (tokens?.length > 0) {
    openDialog(RemainingTokens, { name, tokens, options: isOwn ? { authorization: basic(name, password) } : {} });
  }
}

function RemainingTokens({ name, tokens, options }) {
  const revoke = () => api.patch(path`access/users/${name}`, { revokeTokens: true }, options).then(() => `Revoked the tokens of ${name}`);
  return html`
    <${FormDialog} title="Revoke the tokens of ${name}?" submit="Revoke tokens" dismiss="Keep them" tone="danger" action=${revoke}>
      <p>These tokens stay valid. If the old password was stolen, revoke them.</p>
      <ul>${tokens.map(token => html`<li><${Text} value=${`${token.label} of ${token.owner}`} />, created ${time(token.createdAt)}</li>`)}</ul>
    <//>`;
}

function EditUser({ user }) {
  async function save({ password, roles }) {
    const typed = rolesIn(roles);
    const addRoles = typed.filter(role => !user.roles.includes(role));
    const removeRoles = user.roles.filter(role => !typed.includes(role));
    const hasOtherRoles = addRoles.length + removeRoles.length > 0;
    if (!hasOtherRoles && !password) {
      return 'Nothing was changed';
    }
    const saved = await api.patch(path`access/users/${user.name}`, { password, ...(hasOtherRoles && { addRoles, removeRoles }) });
    await afterPasswordChange(saved, password);
    return `Saved ${user.name}`;
  }
  return html`
    <${FormDialog} title="Edit ${user.name}" submit="Save" action=${save}>
      <${Roles} roles=${user.roles} />
      <${NewPassword} label="New password" hint="Empty to keep it. A new one ends the user's console sessions." />
    <//>`;
}

export const OwnPassword = field => html`
  <${Field} name="current" label="Your password" type="password" autocomplete="current-password" required
      ...${field} />`;

export function ChangePassword() {
  async function change({ current, password, again }) {
    if (password !== again) {
      throw new Error('the two new passwords differ; type them again');
    }
    const saved = await api.patch(path`access/users/${me.name}`, { password }, { authorization: basic(me.name, current) });
    await afterPasswordChange(saved, password);
    return 'Changed your password';
  }
  return html`
    <${FormDialog} title="Change my password" submit="Change" action=${change}>
      <${OwnPassword} />
      <${NewPassword} label="New password" required />
      <${NewPassword} name="again" label="New password again" required />
    <//>`;
}
