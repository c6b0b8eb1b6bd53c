/**
 * Compares single-message publishing with a gRPC call that only echoes a payload of the same size. The echo rate is the
 * upper limit that gRPC allows.
 */
package io.mq.bench.echo;
