/** Selects the target node and credentials, and sends requests to the node's public API. */
package io.mq.cli.node;
