/** A Jakarta Connectors adapter that gives an application server message-driven beans, pooled connections and XA. */
package io.mq.ra;
