/** The threads of a node in a cluster, for its log, its channel and its decisions alike. */
package io.mq.ejb.thread;
