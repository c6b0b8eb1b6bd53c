/** Work with single messages: leases them to queue groups, settles, buries, redrives and explains them, and has scheduled ones join their topics. */
package io.mq.core.queue;
