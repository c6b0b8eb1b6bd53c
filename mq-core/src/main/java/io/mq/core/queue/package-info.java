/** Queue groups as callers have them: hands out leased messages, takes verdicts, buries, redrives and explains. */
package io.mq.core.queue;
