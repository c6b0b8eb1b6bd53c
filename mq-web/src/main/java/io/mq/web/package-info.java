/**
 * The HTTP API: translates requests into broker calls, and their results into JSON. It contains no broker logic. This
 * package wires the sub-packages into the application server.
 */
package io.mq.web;
