import { api, withQuery } from '../../api/client.js';
import { FormDialog, Opener } from '../../ui/dialog.js';
import { changesOf, Field } from '../../ui/form.js';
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

/** Adding a quota for a user or role that has one keeps its other bounds. */
function SetQuota(quota) {
  const { user, role } = quota;
  const isNew = !user && !role;
  async function save({ kind, name, ...typed }) {
    const changes = Object.entries(changesOf(BOUNDS.map(([, bound]) => bound), typed, quota));
    if (changes.length === 0) {
      return 'Nothing was changed';
    }
    const saved = await api.patch('access/quotas', {
      ...(isNew ? { [kind]: name } : { user, role }),
      ...Object.fromEntries(changes.filter(([, max]) => max !== '')),
      remove: changes.filter(([, max]) => max === '').map(([bound]) => bound),
    });
    return `Set the quota of ${subjectOf(saved)}`;
  }
  return html`
    <${FormDialog} title=${isNew ? 'Add a quota' : `Edit the quota of ${subjectOf(quota)}`} submit="Save" action=${save}>
      ${isNew && html`<p>An existing quota keeps the bounds that you leave empty.</p><${SubjectFields} />`}
      <div class="fields">
        ${BOUNDS.map(([label, name]) => html`
          <${Field} name=${name} label=${label} initial=${quota[name]} inputmode="numeric"
              placeholder=${isNew ? null : 'No bound'} />`)}
      </div>
    <//>`;
}
