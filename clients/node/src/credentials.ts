import { type ChannelCredentials, credentials, Metadata } from '@grpc/grpc-js';
import { checkFlag, checkNoOthers, checkOptions } from './checks';
import type { ClientOptions, Logger, TlsOptions } from './options';
import { TokenFunction } from './tokens';

export type CredentialOptions = Pick<ClientOptions, 'tls' | 'user' | 'password' | 'token' | 'allowPlaintextSignIn'>;

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\]):\d+$/;

/** TLS and the authorization header. */
export class Credentials {
  readonly tls: ChannelCredentials | undefined;
  readonly #header: string | undefined;
  readonly #provider: TokenFunction | undefined;

  constructor(addresses: readonly string[], options: CredentialOptions, logger: Logger) {
    const { tls, user, password, token, allowPlaintextSignIn, ...others } = options;
    checkNoOthers(others);
    if ((user === undefined) !== (password === undefined) || (user !== undefined && token !== undefined)) {
      throw new TypeError('give either a user and a password, or a token');
    }
    checkFlag('allowPlaintextSignIn', allowPlaintextSignIn);
    const maySignIn = tls || allowPlaintextSignIn || addresses.every((address) => LOOPBACK.test(address));
    if ((user ?? token) !== undefined && !maySignIn) {
      throw new TypeError('passwords and tokens are not sent to another machine in plain text; set tls');
    }
    if (tls) this.tls = channelCredentials(Number(tls) === 1 ? {} : checkOptions('tls', tls as TlsOptions));
    if ((user ?? password ?? null) !== null) this.#header = basic(text('user', user), text('password', password));
    if (typeof token === 'function') this.#provider = new TokenFunction(async () => obtained(await token()), logger);
    else if (token !== undefined) this.#header = bearer(token);
  }

  async metadata(timeout: number): Promise<Metadata> {
    const metadata = new Metadata();
    const header = this.#provider ? await this.#provider.call(timeout) : this.#header;
    if (header) metadata.set('authorization', header);
    return metadata;
  }
}

function channelCredentials({ ca, cert, key, ...others }: TlsOptions): ChannelCredentials {
  checkNoOthers(others);
  return credentials.createSsl(pem('ca', ca), pem('key', key), pem('cert', cert));
}

function pem(name: string, content: Buffer | string | undefined): Buffer | null {
  if (content === undefined) return null;
  if (Array.isArray(content) || !String(content).includes('-----BEGIN')) {
    throw new TypeError(`tls.${name} must be the content of a PEM file`);
  }
  return Buffer.from(content);
}

/** The error leaves out the value, which may be a secret. */
function text(name: string, value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number' || Buffer.isBuffer(value)) return String(value);
  throw new TypeError(`${name} must be a string`);
}

function basic(user: string, password: string): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}

function obtained(token: unknown): string {
  if (!token) throw new TypeError('the token function returned nothing');
  return bearer(token);
}

function bearer(token: unknown): string {
  if (typeof token !== 'string' || !/^[!-~]+$/.test(token)) {
    throw new TypeError('a token must be a string of visible ASCII characters; check it for a trailing newline');
  }
  return `Bearer ${token}`;
}
