/** Settings of a topic or group. Each is described by the properties of its field, and by `mayBeEmpty`. */

import { FormDialog, Opener } from './dialog.js';
import { changesOf, Field } from './form.js';
import { html } from './html.js';
import { Card, Text } from './parts.js';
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

function Edit({ settings, values, save }) {
  async function saveChanges(typed) {
    const changes = changesOf(settings.map(({ name }) => name), typed, values);
    if (Object.keys(changes).length === 0) {
      return 'Nothing was changed';
    }
    await save(changes);
    return 'Saved the settings';
  }
  return html`
    <${FormDialog} title="Edit settings" submit="Save" action=${saveChanges}>
      <${SettingFields} settings=${settings} values=${values} />
    <//>`;
}

/** Without `save`, they can only be read. `values` are edited, and `effective` values are shown with their `sources`. */
export function SettingsCard({ settings, values, effective = values, sources = {}, save }) {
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
  const edit = save && html`<${Opener} dialog=${Edit} with=${{ settings, values, save }}>Edit settings<//>`;
  return html`
    <${Card} title="Settings" aside=${edit}><${Table} label="Settings" columns=${columns} rows=${settings} /><//>`;
}
