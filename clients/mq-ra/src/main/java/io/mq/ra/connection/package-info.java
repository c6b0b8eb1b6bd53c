/** What beans and pools share: connection settings, physical sessions, and their XA resources. */
package io.mq.ra.connection;
