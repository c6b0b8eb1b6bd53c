/** Has scheduled messages join their topics when they are due. */
package io.mq.core.schedule;
