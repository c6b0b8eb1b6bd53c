/** Measures each user's traffic and connections against the user's quotas. */
package io.mq.core.session.quota;
