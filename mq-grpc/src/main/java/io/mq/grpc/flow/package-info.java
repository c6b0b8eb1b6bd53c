/** Flow control and memory budgets for calls, requests and responses. */
package io.mq.grpc.flow;
