/** Defines every configuration key with its type, default, valid range and description, and reads the configuration. */
package io.mq.core.config;
