/** The command line {@code mq}: its entry, its help, and what it answers to wrong words. */
package io.mq.cli;
