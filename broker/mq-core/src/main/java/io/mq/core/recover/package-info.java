/**
 * Implements {@code mq recover}. {@code RecoveryPlanner} works out the recovered state on an in-memory overlay of the
 * data directory. After the operator's confirmation, {@code Recovery} saves the resulting plan and carries it out.
 */
package io.mq.core.recover;
