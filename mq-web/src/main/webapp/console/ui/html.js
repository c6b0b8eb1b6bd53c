import htm from 'htm';
import { h } from 'preact';

/** Makes elements of a template. What is put into it becomes text or an attribute's value, and never markup. */
export const html = htm.bind(h);
