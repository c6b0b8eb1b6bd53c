/** Encryption at rest: master keys, topic keys and the cipher. */
package io.mq.core.encryption;
