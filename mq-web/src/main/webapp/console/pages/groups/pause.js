import { api, path } from '../../api/client.js';
import { FormDialog, Opener } from '../../ui/dialog.js';
import { ActionButton, Field } from '../../ui/form.js';
import { time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Notice } from '../../ui/parts.js';

/** @typedef {{ since: string, until?: string }} Pause */

/** @param {{ name: string }} properties */
function PauseDialog({ name }) {
  /** @param {{ duration?: string }} values */
  async function pause(values) {
    await api.post(path`groups/${name}/pause`, values);
    return `Paused group ${name}`;
  }
  return html`
    <${FormDialog} title="Pause ${name}" submit="Pause deliveries" action=${pause}>
      <p>Consumers stay connected and can finish what they hold, but get no further messages.</p>
      <${Field} name="duration" label="Duration" placeholder="Until resumed" hint="Such as 10m or 2h." />
    <//>`;
}

/** @param {{ name: string, pause?: Pause }} properties */
export function PauseOrResume({ name, pause }) {
  async function resume() {
    await api.post(path`groups/${name}/resume`);
    return `Resumed group ${name}`;
  }
  return pause
    ? html`<${ActionButton} action=${resume}>Resume<//>`
    : html`<${Opener} dialog=${PauseDialog} with=${{ name }}>Pause<//>`;
}

/** @param {Pause} pause */
export const PauseNotice = ({ since, until }) => html`
  <${Notice} text="Deliveries are paused from ${time(since)} until ${until ? time(until) : 'the group is resumed'}." />`;
