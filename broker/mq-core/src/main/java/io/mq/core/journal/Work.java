package io.mq.core.journal;

import io.mq.core.error.BrokerException;

/** An item in the journal's queue: either a command or a read of the state. Items are processed in FIFO order. */
sealed interface Work permits Entry, View {

    /** Fails this item's future without processing the item. */
    void refuse(BrokerException answer);
}
