import { api, path } from '../../api/client.js';
import { mayOnCluster } from '../../api/rights.js';
import { me } from '../../api/session.js';
import { Dialog, FormDialog, openDialog } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge, Text } from '../../ui/parts.js';
import { buttons } from '../../ui/table.js';
import { CopyButton } from '../../ui/takeaway.js';
import { DeleteButton, Entries } from './entries.js';

function end({ expiresAt }) {
  if (!expiresAt) {
    return 'Never';
  }
  return Date.parse(expiresAt) < Date.now() ? html`<${Badge} tone="warning">Expired<//>` : time(expiresAt);
}

const COLUMNS = [
  { label: 'Label', cell: token => html`<strong><${Text} value=${token.label} /></strong>` },
  { label: 'Owner', cell: token => html`<${Text} value=${token.owner} />` },
  { label: 'Good for', look: 'minor prose', cell: token => token.limits.join('; ') || 'All that its owner may do' },
  { label: 'Created', look: 'minor', cell: token => time(token.createdAt) },
  { label: 'Created by', look: 'minor', cell: token => html`<${Text} value=${token.createdBy ?? 'Unknown'} />` },
  { label: 'Expires', look: 'minor', cell: end },
  buttons(token => html`
    <${DeleteButton} what="token ${token.label} of ${token.owner}" target=${path`access/tokens/${token.id}`}>
      Whoever uses it is refused from now on, and their open calls end.
    <//>`),
];

export const Tokens = () => html`
  <${Entries} noun="token" columns=${COLUMNS} rowKey=${token => token.id} adding=${AddToken}
      command="mq access create-token nightly-job --expires-in 90d" />`;

function AddToken() {
  async function add({ limits, ...token }) {
    const lines = limits?.split('\n').filter(line => line.trim());
    openDialog(Secret, await api.post('access/tokens', { ...token, limits: lines }));
    return `Added token ${token.label}`;
  }
  return html`
    <${FormDialog} title="Add a token" submit="Add" action=${add}>
      <div class="fields">
        <${Field} name="label" label="Label" required />
        <${Field} name="expiresIn" label="Expires in" initial="30d" hint="Empty for never, or for 30d if single sign-on limits you to that." />
      </div>
      <${Field} name="limits" label="Good for" rows="2"
          hint="One to a line, such as: publish topic:orders. Empty for all that its owner may do." />
      ${mayOnCluster('administer') && html`<${Field} name="owner" label="Owner" initial=${me.name} required />`}
    <//>`;
}

const Secret = ({ secret, token }) => html`
  <${Dialog} title="Token ${token.label}">
    <p>Copy it now: it is shown only this once.</p>
    <code class="command">${secret}</code>
    <div class="actions"><${CopyButton} text=${secret}>Copy token<//></div>
  <//>`;
