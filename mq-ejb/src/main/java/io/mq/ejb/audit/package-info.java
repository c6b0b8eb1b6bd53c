/** The audit log, in which a node records who made a change and who was denied access. */
package io.mq.ejb.audit;
