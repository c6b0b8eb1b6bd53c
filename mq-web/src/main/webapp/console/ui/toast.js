import { visible } from './format.js';

const SHOWN_MILLIS = 6000;

let timer;

/** Says what has been done, to screen readers too. */
export function toast(text) {
  const element = document.getElementById('toast');
  element.textContent = visible(text);
  clearTimeout(timer);
  timer = setTimeout(() => element.replaceChildren(), SHOWN_MILLIS);
}
