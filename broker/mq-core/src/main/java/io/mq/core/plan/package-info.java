/** What a destructive action would do, and the check that a confirmed call does no more than its plan has shown. */
package io.mq.core.plan;
