/**
 * Queue groups: leasing, settling, dead-lettering, redriving and explaining individual messages. This package also
 * appends scheduled messages to their topics when they are due.
 */
package io.mq.core.queue;
