/** Identifiers, names, bounds and the compact encoding that all parts of the broker share. */
package io.mq.core.message;
