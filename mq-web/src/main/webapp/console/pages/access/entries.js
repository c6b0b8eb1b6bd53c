/** What the lists of users, rules, tokens and quotas have in common. */

import { api } from '../../api/client.js';
import { usePolled } from '../../api/polling.js';
import { Confirmation, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { sentence } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge, Card, Empty, Loaded } from '../../ui/parts.js';
import { Table } from '../../ui/table.js';

/** People change these, so they seldom do. */
const POLL_MILLIS = 10_000;

/** `adding` is the dialog that adds one, and `command` does the same in a terminal. `rowsOf` gets the node's answer. */
export function Entries({ noun, adding, command, rowsOf = data => data[`${noun}s`], ...table }) {
  const name = `${noun}s`;
  const polled = usePolled(`access/${name}`, POLL_MILLIS);
  return html`
    <${Card} title=${sentence(name)} aside=${html`<${Opener} class="primary" dialog=${adding}>Add ${noun}<//>`}>
      <${Loaded} from=${polled}>${data => html`
        <${Table} label=${sentence(name)} rows=${rowsOf(data)} ...${table}
            empty=${html`<${Empty} title="No ${name} yet" command=${command} />`} />`}
      <//>
    <//>`;
}

/** The children say what will happen. */
export function DeleteButton({ what, target, children }) {
  const action = () => api.delete(target).then(() => `Deleted ${what}`);
  return html`
    <${Opener} class="small" aria-label="Delete ${what}" dialog=${Confirmation}
        with=${{ title: `Delete ${what}?`, submit: 'Delete', action, children }}>Delete<//>`;
}

export const listOf = (text = '') => text.split(/[\s,]+/).filter(Boolean);
export const badges = names => names.map(name => html`<${Badge}>${name}<//>`);
export const subjectOf = ({ user, role }) => (user ? `user:${user}` : `role:${role}`);

/** Gives a form the values `kind` and `name`. */
export const SubjectFields = () => html`
  <div class="fields">
    <${Field} name="kind" label="For" options=${[['user', 'A user'], ['role', 'A role']]} />
    <${Field} name="name" label="Name" required />
  </div>`;
