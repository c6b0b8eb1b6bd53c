/**
 * Loads certificates, private keys and CAs from the configured files, sets up TLS with them, and reloads them at
 * runtime.
 */
package io.mq.core.tls;
