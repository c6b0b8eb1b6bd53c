package io.mq.jms.internal.spi;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import javax.transaction.xa.Xid;

/** The id of a transaction that has one branch and no transaction manager. The name has at most 64 bytes. */
public record NamedXid(String name) implements Xid {

    public static NamedXid random() {
        return new NamedXid(UUID.randomUUID().toString());
    }

    @Override
    public int getFormatId() {
        return 1;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] getBranchQualifier() {
        return new byte[] {1};
    }
}
