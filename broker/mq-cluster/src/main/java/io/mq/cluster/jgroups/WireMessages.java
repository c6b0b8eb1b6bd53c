package io.mq.cluster.jgroups;

import java.io.DataInput;
import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import org.jgroups.BytesMessage;
import org.jgroups.FragmentedMessage;
import org.jgroups.Message;
import org.jgroups.MessageFactory;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.util.Digest;
import org.jgroups.util.MutableDigest;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.SizeStreamable;

/**
 * Restricts what JGroups deserializes. By default, JGroups instantiates any serializable class that the sender names,
 * which allows remote code execution. This class permits only byte arrays, and the sequence number lists and digests
 * that the JGroups protocols need.
 */
final class WireMessages extends MessageFactory {

    /**
     * The size limit of a received message. Valid traffic stays far below it, because JGroups splits large messages
     * into fragments of at most 60 KiB.
     */
    private static final int BYTES_MAX = 1 << 20;

    private WireMessages() {}

    /** Installs the restrictions for all channels in this JVM. Idempotent. */
    static synchronized void restrict() {
        creators[Message.BYTES_MSG] = ReceivedBytes::new;
        creators[Message.FRAG_MSG] = ReceivedFragment::new;
        creators[Message.OBJ_MSG] = ReceivedObject::new;
        for (short unused : new short[] {Message.NIO_MSG, Message.COMPOSITE_MSG, Message.EARLYBATCH_MSG}) {
            creators[unused] = () -> {
                throw new IllegalArgumentException("messages of type %d are not accepted".formatted(unused));
            };
        }
    }

    private static void requireWithinLimit(int length) throws IOException {
        if (length > BYTES_MAX) {
            throw new IOException(
                    "a message of %d bytes is not accepted; the limit is %d".formatted(length, BYTES_MAX));
        }
    }

    private static final class ReceivedBytes extends BytesMessage {

        @Override
        public Supplier<Message> create() {
            return ReceivedBytes::new;
        }

        @Override
        public void readPayload(DataInput in) throws IOException {
            int bytes = in.readInt();
            requireWithinLimit(bytes);
            if (bytes >= 0) {
                byte[] read = new byte[bytes];
                in.readFully(read);
                setArray(read, 0, bytes);
            }
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // JGroups defines this signature.
        public <T> T getObject(ClassLoader loader) {
            throw new IllegalArgumentException("bytes are not accepted as a serialized object");
        }
    }

    private static final class ReceivedFragment extends FragmentedMessage {

        @Override
        public Supplier<Message> create() {
            return ReceivedFragment::new;
        }

        @Override
        public void readPayload(DataInput in) throws IOException {
            length = in.readInt();
            requireWithinLimit(length);
            if (length > 0) {
                array = new byte[length];
                in.readFully(array);
            }
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // JGroups defines this signature.
        public <T> T getObject(ClassLoader loader) {
            throw new IllegalArgumentException("a fragment is not accepted as a serialized object");
        }
    }

    private static final class ReceivedObject extends ObjectMessage {

        private static final Set<Short> KINDS = Set.of(
                ClassConfigurator.getMagicNumber(SeqnoList.class),
                ClassConfigurator.getMagicNumber(Digest.class),
                ClassConfigurator.getMagicNumber(MutableDigest.class));

        @Override
        public Supplier<Message> create() {
            return ReceivedObject::new;
        }

        @Override
        public void readPayload(DataInput in) throws IOException, ClassNotFoundException {
            if (in.readByte() == 0) {
                return;
            }
            short kind = in.readShort();
            if (!KINDS.contains(kind)) {
                throw new IOException("an object of kind %d is not accepted; nodes send only JGroups protocol objects"
                        .formatted(kind));
            }
            SizeStreamable content = ClassConfigurator.create(kind);
            content.readFrom(in);
            setObject(content);
        }
    }
}
