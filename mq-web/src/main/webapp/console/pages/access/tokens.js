import { api, path } from '../../api/client.js';
import { mayOnCluster } from '../../api/rights.js';
import { me } from '../../api/session.js';
import { Dialog, FormDialog, openDialog, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge, Text } from '../../ui/parts.js';
import { buttons } from '../../ui/table.js';
import { CopyButton } from '../../ui/takeaway.js';
import { Entries } from './entries.js';
import { OwnPassword, withPassword } from './users.js';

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
  { label: 'Expires', look: 'minor', cell: end },
  buttons(token => html`
    <${Opener} class="small" aria-label="Delete token ${token.label}" dialog=${DeleteToken} with=${token}>Delete<//>`),
];

export const Tokens = () => html`
  <${Entries} noun="token" columns=${COLUMNS} rowKey=${token => token.id} adding=${AddToken}
      command="mq access create-token nightly-job --expires-in 90d" />`;

function AddToken() {
  async function add({ current, limits, ...token }) {
    const lines = limits?.split('\n').filter(line => line.trim());
    openDialog(Secret, await api.post('access/tokens', { ...token, limits: lines }, withPassword(current)));
    return `Added token ${token.label}`;
  }
  return html`
    <${FormDialog} title="Add a token" submit="Add" action=${add}>
      <div class="fields">
        <${Field} name="label" label="Label" required />
        <${Field} name="expiresIn" label="Expires in" initial="90d" hint="Empty for never." />
      </div>
      <${Field} name="limits" label="Good for" rows="2"
          hint="One to a line, such as: publish topic:orders. Empty for all that its owner may do." />
      ${mayOnCluster('administer')
        ? html`<${Field} name="owner" label="Owner" initial=${me.name} required />`
        : html`<${OwnPassword} />`}
    <//>`;
}

const Secret = ({ secret, token }) => html`
  <${Dialog} title="Token ${token.label}">
    <p>Copy it now: it is shown only this once.</p>
    <code class="command">${secret}</code>
    <div class="actions"><${CopyButton} text=${secret}>Copy token<//></div>
  <//>`;

function DeleteToken({ id, label, owner }) {
  const remove = ({ current }) =>
    api.delete(path`access/tokens/${id}`, withPassword(current)).then(() => `Deleted token ${label}`);
  return html`
    <${FormDialog} title="Delete token ${label} of ${owner}?" submit="Delete" tone="danger" action=${remove}>
      <p>Whoever uses it is refused from now on, and their open calls end.</p>
      ${!mayOnCluster('administer') && html`<${OwnPassword} />`}
    <//>`;
}
