/**
 * Workarounds for problems in Apache Ratis 3.2.2. Ratis loads these classes by name through the class loader of the
 * EAR's libraries, which cannot see this module. They are therefore packaged as a separate library.
 */
package io.mq.ejb.ratisfixes;
