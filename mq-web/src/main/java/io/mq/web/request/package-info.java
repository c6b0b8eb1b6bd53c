/** Parses and validates the paths, queries and bodies of requests, and rejects unknown input. */
package io.mq.web.request;
