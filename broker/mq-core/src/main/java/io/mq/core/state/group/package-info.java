/** Consumer groups: their settings, committed offsets, generations and fences. */
package io.mq.core.state.group;
