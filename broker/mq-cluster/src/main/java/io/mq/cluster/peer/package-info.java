/** What nodes know of each other: a node's settings and identity, and the requests that it sends to the others. */
package io.mq.cluster.peer;
