/**
 * The access control model: users, tokens, rules and quotas, and the evaluation of permissions. This package makes
 * decisions; {@code io.mq.core.session} enforces them.
 */
package io.mq.core.access;
