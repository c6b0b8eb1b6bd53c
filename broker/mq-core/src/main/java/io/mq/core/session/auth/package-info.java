/** Authentication: credentials, their verification, the login throttle, and the resulting identity. */
package io.mq.core.session.auth;
