/** Sessions, with their local and XA transactions. */
package io.mq.jms.internal.session;
