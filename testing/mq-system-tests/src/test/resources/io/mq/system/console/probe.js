/** What Browser.java asks a page. It only looks: all that is done is done with keys. */
window.probe = {
  /** What can be used now: an open dialog shuts out the rest. */
  controls() {
    const scope = document.querySelector('dialog[open]') ?? document;
    return [...scope.querySelectorAll('a, button, input, select, textarea, summary')]
      .filter(control => control.checkVisibility() && !control.disabled && control.ariaDisabled !== 'true');
  },

  nameOf: control => (control.ariaLabel ?? (control.labels?.[0] ?? control).textContent).trim(),

  /** At least how many Tabs lead to a control, negative for backwards. The page's own goes before the side bar's. */
  tabsTo(name) {
    const controls = probe.controls();
    const named = controls.filter(control => probe.nameOf(control) === name);
    const target = named.find(control => control.closest('main')) ?? named[0];
    const focused = document.activeElement;
    const before = controls.filter(each => focused.compareDocumentPosition(each) & Node.DOCUMENT_POSITION_PRECEDING);
    const stops = [...new Set([...before, focused, ...controls])];
    return target ? stops.indexOf(target) - before.length : null;
  },

  centreOf(element) {
    const { x, y, width, height } = element.getBoundingClientRect();
    return [x + width / 2, y + height / 2];
  },

  async flaws() {
    if (document.querySelector('[aria-busy="true"], .plot:empty')) {
      return ['the page is still loading'];
    }
    const { violations } = await axe.run({ resultTypes: ['violations'], rules: { 'target-size': { enabled: true } } });
    const tooWide = [...document.querySelectorAll('html, dialog')].filter(box => box.scrollWidth > box.clientWidth);
    const failures = (document.querySelector('dialog[open]') ?? document).querySelectorAll('.failure');
    const unseen = [...failures].filter(each => !each.contains(document.elementFromPoint(...probe.centreOf(each))));
    return [
      ...unseen.map(failure => `out of view: ${failure.textContent}`),
      ...violations.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.html}: ${node.failureSummary}`)),
      ...tooWide.map(box => `${box.localName} scrolls sideways`),
      ...document.body.innerText.match(/\bundefined\b|\bNaN\b|\[object /g) ?? [],
    ];
  },
};
