/** The publish path: parses incoming batches, submits them to the broker and returns the results. */
package io.mq.grpc.publish;
