/** The bound of a rolling upgrade: this version shares a cluster only with the previous release. */
package io.mq.cluster.upgrade;
