package io.mq.cluster.ratis;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** A message submitted to Ratis. Records whether Ratis has started to append the message to the Raft log. */
abstract class AppendedMessage implements Message {

    private final ByteString content;

    /**
     * Whether Ratis has started to append the message. From then on, the message may be committed even if the request
     * fails.
     */
    private volatile boolean isAppended;

    AppendedMessage(ByteString content) {
        this.content = content;
    }

    @Override
    public final ByteString getContent() {
        return content;
    }

    /** Records that Ratis is starting to append the message. */
    final void appended() {
        isAppended = true;
    }

    final boolean isAppended() {
        return isAppended;
    }
}
