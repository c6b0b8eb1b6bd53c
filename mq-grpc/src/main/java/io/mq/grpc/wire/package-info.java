/** Converts between protobuf messages and the broker's types, and maps errors to gRPC statuses. */
package io.mq.grpc.wire;
