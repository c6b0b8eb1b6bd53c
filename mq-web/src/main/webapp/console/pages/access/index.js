import { useLayoutEffect, useState } from 'preact/hooks';
import { mayOnCluster } from '../../api/rights.js';
import { confirmPassword, hasToken, me } from '../../api/session.js';
import { Opener } from '../../ui/dialog.js';
import { Form } from '../../ui/form.js';
import { html } from '../../ui/html.js';
import { Card, Heading, Notice, Tabs } from '../../ui/parts.js';
import { Audit } from './audit.js';
import { Quotas } from './quotas.js';
import { Rules, Why } from './rules.js';
import { Tokens } from './tokens.js';
import { ChangePassword, OwnPassword, Users } from './users.js';

const TABS = [
  { name: 'users', label: 'Users', view: Users },
  { name: 'rules', label: 'Rules', view: Rules },
  { name: 'tokens', label: 'Tokens', view: Tokens, isForAll: true },
  { name: 'quotas', label: 'Quotas', view: Quotas },
  { name: 'audit', label: 'Audit', view: Audit },
];

const OPEN = 'Whoever reaches this node may do everything. The command "mq secure" switches on TLS and sign-in.';

export default function AccessPage(route) {
  const [confirmed, setConfirmed] = useState();
  useLayoutEffect(() => confirmed?.end, [confirmed]);
  if (confirmed || !hasToken() || mayOnCluster('administer')) {
    return html`<${Access} ...${route} />`;
  }
  const confirm = async ({ current }) => setConfirmed({ end: await confirmPassword(current, () => setConfirmed()) });
  return html`
    <${Heading} title="Access" />
    <${Card} title="Confirm that it is you">
      <${Form} submit="Go on" action=${confirm}>
        <${OwnPassword} hint="Your tokens, your rights and your password are behind it." />
      <//>
    <//>`;
}

function Access({ segments: [tabName], query }) {
  const tabs = TABS.filter(tab => tab.isForAll || mayOnCluster('administer'));
  const tab = tabs.find(each => each.name === tabName) ?? tabs[0];
  return html`
    <${Heading} title="Access">
      <${Opener} dialog=${Why}>Check a right<//>
      ${me.name && html`<${Opener} dialog=${ChangePassword}>Change my password<//>`}
    <//>
    ${me.signIn !== 'required' && html`<${Notice} text=${OPEN} />`}
    <${Tabs} tabs=${tabs} base="#/access" current=${tab.name} />
    <${tab.view} query=${query} />`;
}
