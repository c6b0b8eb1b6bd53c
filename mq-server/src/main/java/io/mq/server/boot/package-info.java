/** Runs a node: boots Payara Micro, hands it the applications, filters its log and stops it. */
package io.mq.server.boot;
