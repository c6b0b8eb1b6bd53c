/** Settings of a topic or group. Each is described by the properties of its field, and by `mayBeEmpty`. */

import { FormDialog, Opener } from './dialog.js';
import { changesOf, Field } from './form.js';
import { html } from './html.js';
import { Card, Text } from './parts.js';
import { PlanDialog } from './plan.js';
import { Table } from './table.js';

const unset = setting => (setting.mayBeEmpty ? 'None' : 'Default');

function SettingField({ setting, value }) {
  const { name, label, hint, options, mayBeEmpty } = setting;
  // The node has no way back from a value to the default.
  const isRequired = value !== undefined && !mayBeEmpty;
  const choices = options && !isRequired ? [['', unset(setting)], ...options] : options;
  return html`
    <${Field} name=${name} label=${label} hint=${hint} options=${choices} initial=${value} required=${isRequired}
        placeholder=${isRequired ? null : unset(setting)} />`;
}

export const SettingFields = ({ settings, values = {} }) => html`
  <div class="fields">
    ${settings.map(setting => html`<${SettingField} setting=${setting} value=${values[setting.name]} />`)}
  </div>`;

function Edit({ settings, values, save, hasPlan }) {
  function requestOf(typed) {
    const changes = changesOf(settings.map(({ name }) => name), typed, values);
    return Object.keys(changes).length > 0 ? changes : undefined;
  }
  const done = () => 'Saved the settings';
  const action = typed => (requestOf(typed) ? save(requestOf(typed)).then(done) : 'Nothing was changed');
  const fields = html`<${SettingFields} settings=${settings} values=${values} />`;
  return hasPlan
    ? html`
      <${PlanDialog} title="Edit settings" ask="Save" submit="Save anyway" ifHarmless="proceed" requestOf=${requestOf}
          send=${save} done=${done}>${fields}<//>`
    : html`<${FormDialog} title="Edit settings" submit="Save" action=${action}>${fields}<//>`;
}

/**
 * Without `save`, they can only be read. With `hasPlan`, `save` also gets the step of a {@link PlanDialog}. `values` are
 * edited, and `effective` values are shown with their `sources`.
 */
export function SettingsCard({ settings, values, effective = values, sources = {}, save, hasPlan }) {
  function shown(setting) {
    const value = String(effective[setting.name] ?? '');
    const text = setting.format?.(Number(value)) ?? new Map(setting.options).get(value) ?? value;
    return html`
      ${value ? html`<strong><${Text} value=${text} /></strong>` : html`<span class="muted">${unset(setting)}</span>`}
      ${sources[setting.name] && html`<span class="muted"> (${sources[setting.name]})</span>`}`;
  }
  const columns = [
    { label: 'Setting', cell: setting => setting.label },
    { label: 'Value', look: 'prose', cell: shown },
    { label: 'Meaning', look: 'minor muted prose', cell: setting => setting.hint },
  ];
  const edit = save && html`<${Opener} dialog=${Edit} with=${{ settings, values, save, hasPlan }}>Edit settings<//>`;
  return html`
    <${Card} title="Settings" aside=${edit}><${Table} label="Settings" columns=${columns} rows=${settings} /><//>`;
}
