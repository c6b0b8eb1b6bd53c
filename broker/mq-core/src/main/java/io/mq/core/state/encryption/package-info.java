/** The topics' wrapped encryption keys. */
package io.mq.core.state.encryption;
