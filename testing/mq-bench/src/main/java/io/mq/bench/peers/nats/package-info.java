/** Runs the installed nats-server with JetStream file storage, and drives it with the NATS Java client. */
package io.mq.bench.peers.nats;
