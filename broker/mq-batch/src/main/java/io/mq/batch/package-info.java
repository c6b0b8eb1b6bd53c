/**
 * Records and the batch format. Producers, the wire protocol, the files on disk and consumers all use this one format.
 * The package also has the other rules on which clients and the server must agree: partitioning, escaped names
 * and messages in JSON.
 */
package io.mq.batch;
