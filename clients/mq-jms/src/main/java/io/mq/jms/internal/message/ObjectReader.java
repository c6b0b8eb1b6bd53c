package io.mq.jms.internal.message;

import jakarta.jms.MessageFormatException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.reflect.Proxy;

/** Deserializes one body, within the allow-list, the JVM's own filter and limits on stack and heap. */
final class ObjectReader {

    /** Deeper than ordinary data, and far from overflowing a thread's stack. */
    private static final int DEPTH_MAX = 100;

    /** Allows for the empty slots of hash tables, which take no bytes in the body. */
    private static final int SPARE_ELEMENTS = 65_536;

    private final byte[] serialized;
    private final AllowList allowList;

    /** An array is allocated before its elements are read, so a few bytes could otherwise claim gigabytes. */
    private long elementsLeft;

    private String refusal;

    ObjectReader(byte[] serialized, AllowList allowList) {
        this.serialized = serialized;
        this.allowList = allowList;
        this.elementsLeft = 2L * serialized.length + SPARE_ELEMENTS;
    }

    Serializable read() throws MessageFormatException {
        try (ObjectInputStream in = new ContextInputStream(serialized)) {
            in.setObjectInputFilter(ObjectInputFilter.merge(this::check, in.getObjectInputFilter()));
            return (Serializable) in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError | StackOverflowError e) {
            // A collection that contains itself overflows the stack in hashCode, at any depth limit.
            throw Conversions.formatError("cannot deserialize the body: " + (refusal == null ? e : refusal), e);
        }
    }

    private ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo info) {
        elementsLeft -= Math.max(0, info.arrayLength());
        if (info.depth() > DEPTH_MAX) {
            refusal = "its objects are nested more than " + DEPTH_MAX + " deep; send a flatter structure";
        } else if (elementsLeft < 0) {
            refusal = "it declares larger arrays than its " + serialized.length + " bytes can fill; check the sender";
        } else if (info.serialClass() != null && !allowList.allows(info.serialClass())) {
            refusal = info.serialClass().getName() + " is not allowed; if you trust the senders, add the class or its "
                    + "package to the connection factory's allowedClasses";
        }
        return refusal == null ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
    }

    /** Prefers the context class loader, because a resource adapter's own loader cannot see application classes. */
    private static final class ContextInputStream extends ObjectInputStream {

        ContextInputStream(byte[] serialized) throws IOException {
            super(new ByteArrayInputStream(serialized));
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
            try {
                return Class.forName(
                        type.getName(), false, Thread.currentThread().getContextClassLoader());
            } catch (ClassNotFoundException e) {
                return super.resolveClass(type);
            }
        }

        @Override
        @SuppressWarnings("deprecation") // The stream needs the class itself, not an instance.
        protected Class<?> resolveProxyClass(String[] names) throws IOException, ClassNotFoundException {
            ClassLoader loader = Thread.currentThread().getContextClassLoader();
            try {
                Class<?>[] interfaces = new Class<?>[names.length];
                for (int i = 0; i < names.length; i++) {
                    interfaces[i] = Class.forName(names[i], false, loader);
                }
                return Proxy.getProxyClass(loader, interfaces);
            } catch (ClassNotFoundException | IllegalArgumentException e) {
                return super.resolveProxyClass(names);
            }
        }
    }
}
