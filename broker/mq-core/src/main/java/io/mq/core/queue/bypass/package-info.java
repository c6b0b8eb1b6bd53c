/** Admits the messages of other keys while the messages of busy keys stay in the log. */
package io.mq.core.queue.bypass;
