import { setMaxListeners } from 'node:events';
import { isIP } from 'node:net';
import { type ChannelCredentials, Client, connectivityState, credentials } from '@grpc/grpc-js';
import { version } from '../target/api';
import { TIMER_MILLIS_MAX } from './checks';

/** A ping times out after this many ticks of a timer. A blocked event loop costs only one of them. */
const PING_TICKS = 4;

// Internals of grpc-js, which has no options for what this file needs. A version that lacks them keeps its own behaviour.
interface Transport {
  keepaliveTimeoutMs?: number;
  session?: { ping(onReply: (error: Error | null) => void): boolean; destroy(error: Error): void };
}

interface Subchannel {
  connector?: { connect?: (...parameters: unknown[]) => Promise<Transport>; shutdown?(): void };
  secureConnector?: { connectionOptions?: { servername?: string } };
}

interface SubchannelPool {
  getOrCreateSubchannel?: (target: unknown, address: object, ...rest: unknown[]) => Subchannel;
}

/** A gRPC channel to one address. Unlike a plain one, it also closes sockets whose peer does not respond. */
export class Channel extends Client {
  readonly #keepalive: number;
  readonly #sockets = new AbortController();
  readonly #subchannels = new Set<Subchannel>();
  #isClosed = false;

  constructor(address: string, tls: ChannelCredentials | undefined, keepalive: number) {
    super(address, tls ?? credentials.createInsecure(), {
      'grpc.primary_user_agent': `mq-node/${version}`,
      'grpc.max_receive_message_length': -1,
      'grpc.enable_retries': 0,
      'grpc.enable_channelz': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.service_config_disable_resolution': 1,
      // With the default of 64 KiB, a large message would take hundreds of round trips.
      'grpc-node.flow_control_window': 1024 * 1024,
      // By default, gRPC waits up to two minutes between attempts, and 30 s between DNS queries.
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 500,
      'grpc.dns_min_time_between_resolutions_ms': 1000,
      'grpc.keepalive_time_ms': keepalive,
      'grpc.keepalive_timeout_ms': keepalive,
      'grpc.keepalive_permit_without_calls': 1,
    });
    this.#keepalive = keepalive;
    setMaxListeners(0, this.#sockets.signal);
    this.#interceptSubchannels();
  }

  isReady(): boolean {
    return this.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  override close(): void {
    const graceMillis = this.isReady() ? this.#keepalive : 0;
    this.#isClosed = true;
    super.close();
    for (const subchannel of this.#subchannels) subchannel.connector?.shutdown?.();
    setTimeout(() => this.#sockets.abort(), graceMillis).unref();
  }

  #interceptSubchannels(): void {
    const pool = (this.getChannel() as { internalChannel?: { subchannelPool?: SubchannelPool } }).internalChannel?.subchannelPool;
    if (!pool?.getOrCreateSubchannel) return;
    const create = pool.getOrCreateSubchannel.bind(pool);
    pool.getOrCreateSubchannel = (target, address, ...rest) => {
      // grpc-js passes the address to net.connect as its options.
      const subchannel = create(target, { ...address, signal: this.#sockets.signal }, ...rest);
      if (this.#subchannels.has(subchannel)) return subchannel;
      this.#subchannels.add(subchannel);
      if (subchannel.connector?.connect) {
        const connect = subchannel.connector.connect.bind(subchannel.connector);
        // A pending waitForReady makes grpc-js reconnect a closed channel. It would retry a failed attempt for ever.
        subchannel.connector.connect = async (...parameters) =>
          this.#isClosed ? new Promise<never>(() => {}) : replacePingTimeout(await connect(...parameters));
      }
      // RFC 6066 and Node 26 forbid an IP address as the server name. Without one, Node verifies the option `host`.
      const tls = subchannel.secureConnector?.connectionOptions;
      if (tls?.servername && isIP(tls.servername)) delete tls.servername;
      return subchannel;
    };
  }
}

/** After the event loop was blocked, grpc-js would time a ping out before it reads the reply. The close shortens leases. */
function replacePingTimeout(transport: Transport): Transport {
  const { session, keepaliveTimeoutMs } = transport;
  if (!session || !keepaliveTimeoutMs) return transport;
  transport.keepaliveTimeoutMs = TIMER_MILLIS_MAX;
  const ping = session.ping.bind(session);
  session.ping = (onReply) => {
    let ticks = 0;
    const timer = setInterval(() => {
      if (++ticks < PING_TICKS) return;
      clearInterval(timer);
      // grpc-js would half-close the streams first, which releases the jobs that are running.
      session.destroy(Object.assign(new Error('the node did not answer a ping'), { code: 'ETIMEDOUT' }));
    }, keepaliveTimeoutMs / PING_TICKS).unref();
    return ping((error) => {
      clearInterval(timer);
      onReply(error);
    });
  };
  return transport;
}
