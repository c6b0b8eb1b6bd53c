/** The entry points of the commands that run without the application server. */
package io.mq.ejb.offline;
