/** Keys and payloads are bytes, which the node sends as base64. */

/** Of a payload on a page: a browser takes seconds to lay out megabytes. */
export const SHOWN_BYTES_MAX = 64 * 1024;

export function bytesOf(base64, bytesMax = Infinity) {
  const binary = atob(base64.slice(0, Math.ceil(bytesMax / 3) * 4)).slice(0, bytesMax);
  return new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i));
}

export const base64Of = text =>
  btoa(Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join(''));

/** The size of a message's whole payload. */
export const sizeOf = ({ payload, payloadBytes }) =>
  payloadBytes ?? Math.floor(payload.replaceAll('=', '').length * 3 / 4);

/** Undefined where the bytes are no UTF-8. Those that were cut may end within a character. */
export function textOf(bytes, isCut = false) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isCut });
  } catch {
    return undefined;
  }
}

const hexOf = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');

/** The beginning, as text where it is that and as hex where not. */
export function previewOf(base64 = '', bytesMax = 300) {
  const bytes = bytesOf(base64, bytesMax);
  const isCut = bytes.length < sizeOf({ payload: base64 });
  return (textOf(bytes, isCut) ?? hexOf(bytes)) + (isCut ? '…' : '');
}

export function hexDump(bytes, width = 8) {
  const letter = byte => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.');
  return Array.from({ length: Math.ceil(bytes.length / width) }, (_, line) => {
    const row = bytes.subarray(line * width, (line + 1) * width);
    const position = (line * width).toString(16).padStart(4, '0');
    return `${position}  ${hexOf(row).padEnd(width * 3)} ${Array.from(row, letter).join('')}`;
  }).join('\n');
}
