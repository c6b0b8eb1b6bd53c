/** The nouns with their verbs and options. */
package io.mq.cli.command;
