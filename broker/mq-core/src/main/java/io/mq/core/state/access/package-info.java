/** Users, tokens, access rules and quotas. */
package io.mq.core.state.access;
