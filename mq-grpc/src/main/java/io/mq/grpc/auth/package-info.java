/** Authenticates calls, checks the permission that each method requires, and throttles failed logins. */
package io.mq.grpc.auth;
