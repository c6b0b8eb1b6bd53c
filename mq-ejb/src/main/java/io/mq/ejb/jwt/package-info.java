/** Single sign-on: signs browsers in at an identity provider, and authenticates users by its JWTs. */
package io.mq.ejb.jwt;
