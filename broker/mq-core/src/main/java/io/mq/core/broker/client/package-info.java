/**
 * Shows operators the clients' network connections and their traffic. Nothing here is stored. The logical connections
 * of Jakarta Messaging, which outlive a socket, are in {@code io.mq.core.broker.connection}.
 */
package io.mq.core.broker.client;
