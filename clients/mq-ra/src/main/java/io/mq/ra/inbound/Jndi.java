package io.mq.ra.inbound;

import jakarta.resource.spi.InvalidPropertyException;
import java.util.Optional;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Looks up the objects that activation properties name. */
@SuppressWarnings("BanJNDI") // The names come from the deployment, never from a message.
final class Jndi {
    private Jndi() {}

    static <T> T lookUp(String property, String name, Class<T> type) throws InvalidPropertyException {
        Object found;
        try {
            found = InitialContext.doLookup(name);
        } catch (NamingException e) {
            throw new InvalidPropertyException(
                    "%s is '%s', which JNDI cannot find; define that resource for mq's adapter"
                            .formatted(property, name),
                    e);
        }
        if (!type.isInstance(found)) {
            throw new InvalidPropertyException(
                    "%s is '%s', which is a %s; expected a resource of mq's adapter of type %s"
                            .formatted(property, name, found.getClass().getName(), type.getSimpleName()));
        }
        return type.cast(found);
    }

    static <T> Optional<T> find(String name, Class<T> type) {
        try {
            return Optional.ofNullable(InitialContext.doLookup(name))
                    .filter(type::isInstance)
                    .map(type::cast);
        } catch (NamingException notBound) {
            return Optional.empty();
        }
    }
}
