/** Builds protobuf messages for benchmarks that call the gRPC API directly instead of using mq's client. */
package io.mq.bench.wire;
