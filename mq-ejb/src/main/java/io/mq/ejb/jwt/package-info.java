/** Single sign-on: authenticates users by JWTs from an identity provider. */
package io.mq.ejb.jwt;
