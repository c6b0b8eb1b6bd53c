/** Compares single-message publishing with an echo of the same size, which shows the upper limit that gRPC allows. */
package io.mq.bench.echo;
