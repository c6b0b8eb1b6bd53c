package io.mq.client.internal.transaction;

import java.util.HexFormat;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/** An {@link Xid} that compares by value. Its text is the transaction's name on the server, such as {@code 1:0aff:01}. */
public record BranchId(int format, String globalHex, String branchHex) implements Xid {

    private static final HexFormat HEX = HexFormat.of();

    /** The format id with which XA marks the absence of an id. */
    private static final int NULL_FORMAT = -1;

    /** @throws XAException {@code XAER_INVAL} if the id is null or too long */
    public static BranchId of(Xid xid) throws XAException {
        if (xid == null || xid.getFormatId() == NULL_FORMAT) {
            throw XaErrors.of(XAException.XAER_INVAL, "the Xid is null");
        }
        return new BranchId(
                xid.getFormatId(),
                hex(xid.getGlobalTransactionId(), MAXGTRIDSIZE),
                hex(xid.getBranchQualifier(), MAXBQUALSIZE));
    }

    private static String hex(byte[] part, int bytesMax) throws XAException {
        if (part != null && part.length > bytesMax) {
            throw XaErrors.of(
                    XAException.XAER_INVAL,
                    "a part of the Xid has %d bytes, expected at most %d".formatted(part.length, bytesMax));
        }
        return part == null ? "" : HEX.formatHex(part);
    }

    /** Returns empty for a name that no XA resource can have written, because other clients may choose any name. */
    static Optional<BranchId> parse(String name) {
        String[] parts = name.split(":", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            return Optional.of(of(new BranchId(Integer.parseInt(parts[0]), parts[1], parts[2])))
                    .filter(id -> id.toString().equals(name));
        } catch (IllegalArgumentException | XAException e) {
            return Optional.empty();
        }
    }

    @Override
    public int getFormatId() {
        return format;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return HEX.parseHex(globalHex);
    }

    @Override
    public byte[] getBranchQualifier() {
        return HEX.parseHex(branchHex);
    }

    @Override
    public String toString() {
        return format + ":" + globalHex + ":" + branchHex;
    }
}
