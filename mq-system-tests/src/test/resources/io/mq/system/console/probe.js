/** What Browser.java asks a page. It only looks: all that is done is done with keys. */
window.probe = {
  /** What can be used now: an open dialog shuts out the rest. */
  controls() {
    const scope = document.querySelector('dialog[open]') ?? document;
    return [...scope.querySelectorAll('a, button, input, select, textarea, summary')]
      .filter(control => control.checkVisibility() && !control.disabled && control.ariaDisabled !== 'true');
  },

  nameOf: control => (control.ariaLabel ?? (control.labels?.[0] ?? control).textContent).trim(),

  /** Where the control of this name is, seen from the focus; the page's own comes before the side bar's. */
  wayTo(name) {
    const named = probe.controls().filter(control => probe.nameOf(control) === name);
    const target = named.find(control => control.closest('main')) ?? named[0];
    if (!target || target === document.activeElement) {
      return target ? 'HERE' : 'NOWHERE';
    }
    return document.activeElement.compareDocumentPosition(target) & Node.DOCUMENT_POSITION_FOLLOWING ? 'ON' : 'BACK';
  },

  async flaws() {
    if (document.querySelector('[aria-busy="true"], .plot:empty')) {
      return ['the page is still loading'];
    }
    const { violations } = await axe.run({ resultTypes: ['violations'], rules: { 'target-size': { enabled: true } } });
    const tooWide = [...document.querySelectorAll('html, dialog')].filter(box => box.scrollWidth > box.clientWidth);
    return [
      ...violations.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.html}: ${node.failureSummary}`)),
      ...tooWide.map(box => `${box.localName} scrolls sideways`),
      ...document.body.innerText.match(/\bundefined\b|\bNaN\b|\[object /g) ?? [],
    ];
  },
};
