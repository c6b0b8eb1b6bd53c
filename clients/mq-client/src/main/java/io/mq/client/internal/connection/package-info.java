/**
 * A client's shared resources: channels, credentials, leader routing, the event loop and callback threads. Not part
 * of the public API.
 */
package io.mq.client.internal.connection;
