import type { ChannelCredentials } from '@grpc/grpc-js';
import { Channel } from './channel';
import { closed, unavailable } from './status';

/** The preferred node has this long to connect before the others are tried too, as in RFC 8305. */
const HEAD_START_MILLIS = 250;
/** After this time, the caller gets an error to report. The channels keep connecting. */
const CONNECT_MILLIS = 1000;

export function parseAddresses(addresses: string | readonly string[]): string[] {
  const parsed = Array.from(typeof addresses === 'string' ? addresses.split(',') : (addresses ?? []), (each) => String(each).trim());
  if (parsed.length === 0 || !parsed.every((address) => Number(/^[^/\s]+:(\d+)$/.exec(address)?.[1]) < 65_536)) {
    throw new TypeError(`expected one or more addresses of the form host:port, but got '${String(addresses)}'`);
  }
  return parsed;
}

/** Chooses the node for each call. Any node will do, because nodes forward calls. */
export class Nodes {
  /** The first is preferred. */
  #channels: [Channel, ...Channel[]];
  #failingSince: number | undefined;
  readonly #description: string;
  #closed = false;

  constructor(
    private readonly addresses: readonly string[],
    private readonly tls: ChannelCredentials | undefined,
    private readonly keepalive: number,
  ) {
    this.#description = `${addresses.join(', ')} ${tls ? 'with' : 'without'} TLS`;
    this.#channels = this.#openAll();
  }

  /** Returns a connected channel. */
  async pick(): Promise<Channel> {
    const ready =
      this.#preferReady([this.#channels[0]]) ??
      (await this.#connect([this.#channels[0]], HEAD_START_MILLIS)) ??
      (await this.#connect(this.#channels, CONNECT_MILLIS));
    if (ready) return ready;
    if (this.#closed) throw closed();
    this.#reopenIfStuck();
    return this.#probe(this.#channels[0]);
  }

  /** Prefers the next node. Calls that are open on this one continue. */
  avoid(channel: Channel): void {
    if (channel === this.#channels[0]) this.#rotate(1);
  }

  close(): void {
    this.#closed = true;
    for (const channel of this.#channels) channel.close();
  }

  #openAll(): [Channel, ...Channel[]] {
    return this.addresses.map((address) => new Channel(address, this.tls, this.keepalive)) as [Channel, ...Channel[]];
  }

  /** grpc-js never gives up an attempt to connect, and TCP's retransmissions can be a minute apart. */
  #reopenIfStuck(): void {
    this.#failingSince ??= performance.now();
    if (performance.now() - this.#failingSince < 2 * this.keepalive) return;
    this.#failingSince = undefined;
    for (const channel of this.#channels) channel.close();
    this.#channels = this.#openAll();
  }

  #rotate(index: number): void {
    this.#channels.push(...this.#channels.splice(0, index));
  }

  #preferReady(channels: Channel[]): Channel | undefined {
    if (this.#closed) throw closed();
    const ready = channels.find((each) => each.isReady());
    if (!ready) return undefined;
    this.#rotate(this.#channels.indexOf(ready));
    this.#failingSince = undefined;
    return ready;
  }

  async #connect(channels: Channel[], timeout: number): Promise<Channel | undefined> {
    await new Promise((resolve) => channels.forEach((channel) => channel.waitForReady(Date.now() + timeout, resolve)));
    return this.#preferReady(channels);
  }

  /** gRPC tells why it cannot connect only by failing a call, so this makes one that has no effect. */
  #probe(channel: Channel): Promise<Channel> {
    const raw = (bytes: Buffer) => bytes;
    const options = { deadline: Date.now() + HEAD_START_MILLIS };
    return new Promise((resolve, reject) => {
      channel.makeUnaryRequest('/grpc.health.v1.Health/Check', raw, raw, Buffer.alloc(0), options, (error) => {
        if (error) reject(unavailable(`cannot connect to ${this.#description}: ${error.details}`));
        else resolve(channel);
      });
    });
  }
}
