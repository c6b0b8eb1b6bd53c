import { api, withQuery } from '../../api/client.js';
import { FormDialog, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { bytes, count } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { buttons, figure } from '../../ui/table.js';
import { DeleteButton, Entries, SubjectFields, subjectOf } from './entries.js';

const BOUNDS = [
  ['Bytes in/s', 'publishBytes', bytes],
  ['Messages in/s', 'publishMessages', count],
  ['Bytes out/s', 'consumeBytes', bytes],
  ['Messages out/s', 'consumeMessages', count],
  ['Connections', 'connections', count],
  ['Topics', 'topics', count],
];

const COLUMNS = [
  { label: 'For', cell: subjectOf },
  ...BOUNDS.map(bound => figure(...bound)),
  buttons(quota => html`
    <${Opener} class="small" aria-label="Edit quota of ${subjectOf(quota)}" dialog=${SetQuota} with=${quota}>Edit<//>
    <${DeleteButton} what="quota of ${subjectOf(quota)}"
        target=${withQuery('access/quotas', { user: quota.user, role: quota.role })}>
      Its bounds end at once. A user without a quota has the most generous of their roles'.
    <//>`),
];

export const Quotas = () => html`
  <${Entries} noun="quota" columns=${COLUMNS} rowKey=${subjectOf} adding=${SetQuota}
      command="mq access set-quota role:publisher --publish-bytes 10000000" />`;

function SetQuota(quota) {
  const save = ({ kind, name, ...bounds }) =>
    api.put('access/quotas', { [kind]: name, ...bounds }).then(() => `Set the quota of ${name}`);
  return html`
    <${FormDialog} title="Set a quota" submit="Save" action=${save}>
      <${SubjectFields} ...${quota} />
      <div class="fields">
        ${BOUNDS.map(([label, name]) => html`
          <${Field} name=${name} label=${label} initial=${quota[name]} inputmode="numeric" placeholder="No bound" />`)}
      </div>
    <//>`;
}
