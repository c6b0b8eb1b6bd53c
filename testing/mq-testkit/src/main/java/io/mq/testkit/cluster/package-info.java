/** Runs a cluster of server processes on one machine, and injects process, network and disk faults. */
package io.mq.testkit.cluster;
