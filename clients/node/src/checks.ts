// Checks for callers without TypeScript, and for what types cannot express.

import { inspect, types } from 'node:util';

/** A longer timer would fire at once. */
export const TIMER_MILLIS_MAX = 2 ** 31 - 1;

export function checkInteger(name: string, value: number, min: number, max = Number.MAX_SAFE_INTEGER): number {
  if (!Number.isInteger(value) || value < min || value > max) {
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
    throw new RangeError(`${name} must be an integer ${range}, but is ${inspect(value)}`);
  }
  return value;
}

export function checkMillis(name: string, value: number): number {
  if (!Number.isFinite(value) || value < 0) {
    throw new RangeError(`${name} must be a finite number of milliseconds and not negative, but is ${inspect(value)}`);
  }
  return value;
}

export function millisOf(name: string, value: Date | undefined): number | undefined {
  if (value !== undefined && !types.isDate(value)) throw new TypeError(`${name} must be a Date, but is ${inspect(value)}`);
  return value?.getTime();
}

export function checkName(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '') throw new TypeError(`${name} must be a string that is not empty`);
  return checkText(name, value);
}

/** UTF-8 would replace half of a surrogate pair, which `slice` can leave of an emoji. */
export function checkText(name: string, value: string): string {
  if (!value.isWellFormed()) throw new TypeError(`${name} must not have half of a surrogate pair; cut it between characters`);
  return value;
}

export function checkChoice<T>(name: string, value: T, choices: readonly T[]): T {
  if (!choices.includes(value)) throw new RangeError(`${name} must be ${choices.join(' or ')}, but is ${String(value)}`);
  return value;
}

/** Also accepts 1, and values from the environment whose truth is what they say. That of 'false' and '0' is not. */
export function checkFlag<T>(name: string, value: T): T {
  if (value && !/^(1|true|yes|on)$/i.test(String(value))) {
    throw new TypeError(`${name} must be true or false, but is ${inspect(value)}`);
  }
  return value;
}

/** Also accepts a number's text, as from the environment. */
export function checkNumber(name: string, value: unknown): number {
  const number = (typeof value === 'string' && value.trim()) || typeof value === 'bigint' ? Number(value) : value;
  if (typeof number !== 'number' || Number.isNaN(number)) throw new TypeError(`${name} must be a number, but is ${inspect(value)}`);
  return number;
}

export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Destructuring would find no options in a number, a Map or a promise. A falsy value results from `condition && options`. */
export function checkOptions<T>(name: string, value: T): T {
  const type = tagOf(value);
  if (type === 'Object' || type === 'Module' || !(value ?? true)) return value;
  throw new TypeError(`${name} must be a plain object, but has the type ${type}`);
}

/** Takes what remains after the known options are destructured, so that a misspelled option is not ignored. */
export function checkNoOthers(others: Record<string, never>): void {
  for (const name in others) throw new TypeError(`unknown option '${name}'`);
}
