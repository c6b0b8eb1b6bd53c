/** The JAX-RS resources, which translate REST requests into broker calls. */
package io.mq.web.resource;
