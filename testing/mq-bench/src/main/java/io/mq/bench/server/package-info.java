/** Starts, connects to, inspects and cleans up the mq server under test. */
package io.mq.bench.server;
