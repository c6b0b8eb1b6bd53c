package io.mq.jms.internal.jndi;

import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import java.util.Hashtable;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import javax.naming.Binding;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.Name;
import javax.naming.NameClassPair;
import javax.naming.NameNotFoundException;
import javax.naming.NameParser;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.NotContextException;
import javax.naming.OperationNotSupportedException;

/**
 * A fixed set of bindings, in which a slash separates subcontexts.
 *
 * <p>The superclass routes every operation through {@link #getURLOrDefaultInitCtx}, which refuses those that this class
 * does not override. So a name is never resolved as a URL.
 */
@SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI requires Hashtable, and no lookup leaves this object.
public final class ReadOnlyContext extends InitialContext {

    private static final Map<String, Function<String, Object>> DYNAMIC =
            Map.of("dynamicQueues", MqQueue::new, "dynamicTopics", MqTopic::new);

    /** By full name. */
    private final Map<String, Object> bindings;

    /** This context's full name with a trailing slash, or empty for the root. */
    private final String prefix;

    public ReadOnlyContext(Map<String, Object> bindings, Hashtable<?, ?> environment) throws NamingException {
        this(new TreeMap<>(bindings), environment, "");
    }

    private ReadOnlyContext(Map<String, Object> bindings, Hashtable<?, ?> environment, String prefix)
            throws NamingException {
        super(/* lazy= */ true);
        this.bindings = bindings;
        this.prefix = prefix;
        this.myProps = new Hashtable<>(environment);
    }

    @Override
    public Object lookup(String name) throws NamingException {
        if (name.isEmpty()) {
            return new ReadOnlyContext(bindings, myProps, prefix);
        }
        String fullName = prefix + name;
        if (bindings.containsKey(fullName)) {
            return bindings.get(fullName);
        }
        String[] parts = fullName.split("/", 2);
        if (parts.length == 2 && DYNAMIC.containsKey(parts[0])) {
            return DYNAMIC.get(parts[0]).apply(parts[1]);
        }
        if (DYNAMIC.containsKey(fullName)
                || bindings.keySet().stream().anyMatch(key -> key.startsWith(fullName + "/"))) {
            return new ReadOnlyContext(bindings, myProps, fullName + "/");
        }
        throw new NameNotFoundException("'" + fullName + "' is not among " + bindings.keySet()
                + "; define it in jndi.properties with the prefix connectionFactory., queue. or topic.");
    }

    @Override
    public Object lookup(Name name) throws NamingException {
        return lookup(name.toString());
    }

    @Override
    public Object lookupLink(String name) throws NamingException {
        return lookup(name);
    }

    @Override
    public Object lookupLink(Name name) throws NamingException {
        return lookup(name);
    }

    @Override
    public NamingEnumeration<NameClassPair> list(String name) throws NamingException {
        return new Listing<>(children(name));
    }

    @Override
    public NamingEnumeration<NameClassPair> list(Name name) throws NamingException {
        return list(name.toString());
    }

    @Override
    public NamingEnumeration<Binding> listBindings(String name) throws NamingException {
        return new Listing<>(children(name));
    }

    @Override
    public NamingEnumeration<Binding> listBindings(Name name) throws NamingException {
        return listBindings(name.toString());
    }

    private Iterator<Binding> children(String name) throws NamingException {
        if (!(lookup(name) instanceof ReadOnlyContext parent)) {
            throw new NotContextException("'" + name + "' is not a context; use lookup instead");
        }
        Map<String, Binding> children = new TreeMap<>();
        for (String key : bindings.keySet()) {
            if (key.startsWith(parent.prefix)) {
                String child = key.substring(parent.prefix.length()).split("/", 2)[0];
                children.put(child, new Binding(child, parent.lookup(child)));
            }
        }
        return children.values().iterator();
    }

    @Override
    public NameParser getNameParser(String name) {
        return CompositeName::new;
    }

    @Override
    public NameParser getNameParser(Name name) {
        return CompositeName::new;
    }

    @Override
    public String getNameInNamespace() {
        return prefix.replaceFirst("/$", "");
    }

    @Override
    public Hashtable<?, ?> getEnvironment() {
        return new Hashtable<>(myProps);
    }

    @Override
    public Object addToEnvironment(String name, Object value) {
        return myProps.put(name, value);
    }

    @Override
    public Object removeFromEnvironment(String name) {
        return myProps.remove(name);
    }

    @Override
    public void close() {}

    @Override
    protected Context getURLOrDefaultInitCtx(String name) throws NamingException {
        throw new OperationNotSupportedException("mq's JNDI context is read-only; change jndi.properties instead");
    }

    @Override
    protected Context getURLOrDefaultInitCtx(Name name) throws NamingException {
        return getURLOrDefaultInitCtx(name.toString());
    }

    private record Listing<T>(Iterator<? extends T> items) implements NamingEnumeration<T> {

        @Override
        public boolean hasMore() {
            return items.hasNext();
        }

        @Override
        public boolean hasMoreElements() {
            return items.hasNext();
        }

        @Override
        public T next() {
            return items.next();
        }

        @Override
        public T nextElement() {
            return items.next();
        }

        @Override
        public void close() {}
    }
}
