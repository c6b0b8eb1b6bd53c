/** Not API. Runs in the broker's class loader, so no other package may refer to it. */
package io.mq.embedded.internal.node;
