package io.mq.jms.internal.context;

import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidClientIDRuntimeException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.InvalidSelectorRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageNotWriteableException;
import jakarta.jms.MessageNotWriteableRuntimeException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.ResourceAllocationRuntimeException;
import jakarta.jms.TransactionInProgressException;
import jakarta.jms.TransactionInProgressRuntimeException;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.util.Map;

/** Converts the classic API's checked exceptions to their unchecked counterparts. */
public final class Unchecked {

    /** An operation with a result. */
    @FunctionalInterface
    public interface Call<T> {
        T call() throws JMSException;
    }

    /** An operation without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws JMSException;
    }

    private interface Counterpart {
        JMSRuntimeException create(String message, String errorCode, Throwable cause);
    }

    private static final Map<Class<?>, Counterpart> COUNTERPARTS = Map.of(
            jakarta.jms.IllegalStateException.class, IllegalStateRuntimeException::new,
            InvalidClientIDException.class, InvalidClientIDRuntimeException::new,
            InvalidDestinationException.class, InvalidDestinationRuntimeException::new,
            InvalidSelectorException.class, InvalidSelectorRuntimeException::new,
            JMSSecurityException.class, JMSSecurityRuntimeException::new,
            MessageFormatException.class, MessageFormatRuntimeException::new,
            MessageNotWriteableException.class, MessageNotWriteableRuntimeException::new,
            ResourceAllocationException.class, ResourceAllocationRuntimeException::new,
            TransactionInProgressException.class, TransactionInProgressRuntimeException::new,
            TransactionRolledBackException.class, TransactionRolledBackRuntimeException::new);

    private Unchecked() {}

    public static <T> T call(Call<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw of(e);
        }
    }

    public static void run(Action action) {
        try {
            action.run();
        } catch (JMSException e) {
            throw of(e);
        }
    }

    /** Returns the counterpart, with the same text and error code. */
    public static JMSRuntimeException of(JMSException checked) {
        return COUNTERPARTS.entrySet().stream()
                .filter(entry -> entry.getKey().isInstance(checked))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(JMSRuntimeException::new)
                .create(checked.getMessage(), checked.getErrorCode(), checked);
    }
}
