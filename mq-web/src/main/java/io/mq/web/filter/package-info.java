/** The servlet filter that validates and authenticates requests before any resource or page runs. */
package io.mq.web.filter;
