package io.mq.cluster.ratis;

import io.mq.core.journal.Proposal;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A proposal that another node has forwarded to the leader. The originating node responds to its callers when it
 * applies the committed entry.
 */
public final class ForwardedProposal extends AppendedMessage {

    private final String shard;
    private final ClientId client;
    private final long call;

    private ForwardedProposal(String shard, ClientId client, long call, ByteBuffer entry) {
        super(UnsafeByteOperations.unsafeWrap(entry));
        this.shard = shard;
        this.client = client;
        this.call = call;
    }

    public String shard() {
        return shard;
    }

    public boolean carriesMessages() {
        return Proposal.carriesMessages(ByteBuffer.wrap(getContent().toByteArray()));
    }

    /** Returns the client id that identifies the originating node in the log entry. */
    ClientId client() {
        return client;
    }

    /** Returns the call id that the originating node assigned to the entry. */
    long call() {
        return call;
    }

    /** @param entry a buffer whose remaining bytes are the proposal */
    static byte[] encode(String shard, ClientId client, long call, ByteBuffer entry) {
        byte[] name = shard.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + name.length + 3 * Long.BYTES + entry.remaining())
                .putShort((short) name.length)
                .put(name)
                .putLong(client.getUuid().getMostSignificantBits())
                .putLong(client.getUuid().getLeastSignificantBits())
                .putLong(call)
                .put(entry)
                .array();
    }

    public static ForwardedProposal decode(byte[] bytes) throws IOException {
        ByteArrayInputStream rest = new ByteArrayInputStream(bytes);
        DataInputStream in = new DataInputStream(rest);
        String shard = in.readUTF();
        ClientId client = ClientId.valueOf(new UUID(in.readLong(), in.readLong()));
        long call = in.readLong();
        int entryBytes = rest.available();
        return new ForwardedProposal(
                shard, client, call, ByteBuffer.wrap(bytes, bytes.length - entryBytes, entryBytes));
    }
}
