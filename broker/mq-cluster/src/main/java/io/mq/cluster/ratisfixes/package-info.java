/**
 * Workarounds for problems in Apache Ratis. Ratis loads {@link io.mq.cluster.ratisfixes.PatchedRpc} by name, so
 * this module must be a library of the EAR, where it shares a class loader with Ratis.
 */
package io.mq.cluster.ratisfixes;
