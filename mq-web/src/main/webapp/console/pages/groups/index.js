import { mayOnSome } from '../../api/rights.js';
import { Opener } from '../../ui/dialog.js';
import { html } from '../../ui/html.js';
import { Heading } from '../../ui/parts.js';
import { Group } from './group.js';
import { GroupList } from './list.js';
import { CreateGroup, maySet } from './settings.js';

export default function GroupsPage({ segments: [name, tabName], query }) {
  if (name) {
    return html`<${Group} key=${name} name=${name} tabName=${tabName} query=${query} />`;
  }
  return html`
    <${Heading} title="Groups">
      ${maySet(mayOnSome) && html`<${Opener} class="primary" dialog=${CreateGroup}>Create group<//>`}
    <//>
    <${GroupList} query=${query} />`;
}
