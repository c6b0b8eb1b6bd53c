/** The gRPC services and their handlers, which translate each call into a broker operation. */
package io.mq.grpc.service;
