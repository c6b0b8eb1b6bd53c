/**
 * What the manual promises about each message. The model uses no class of the broker, and does not predict the broker's
 * behaviour: it records what clients were told, and what a documented rule or a fault permits.
 */
package io.mq.core.simulation.model;
