/** The publish path: validates messages and batches, opens idempotent producers, and submits appends. */
package io.mq.core.broker.publish;
