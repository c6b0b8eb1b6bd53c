/** Runs mq with its default settings and drives it with mq's Java client. */
package io.mq.bench.peers.mq;
