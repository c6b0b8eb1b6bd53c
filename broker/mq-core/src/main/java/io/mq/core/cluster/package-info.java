/**
 * The view of the cluster that the broker and its APIs use: leadership, node status, metrics and administrative
 * operations.
 */
package io.mq.core.cluster;
