/** Decides which node serves a call, and forwards the call if that is another node. */
package io.mq.grpc.forward;
