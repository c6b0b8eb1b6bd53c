/** The gRPC API: a dedicated Netty server that translates gRPC calls into broker calls. It contains no broker logic. */
package io.mq.grpc;
