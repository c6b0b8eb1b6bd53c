package io.mq.web.grizzly;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.web.request.OtherApplications;
import io.mq.web.transport.Exchange;
import io.mq.web.transport.Exchanges;
import java.time.Duration;
import java.util.function.Predicate;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.filterchain.Filter;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.server.FileCacheFilter;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;

/**
 * Adds the {@link ExchangeFilter} to HTTP/2 connections that were already open when the filter was installed. The
 * installation misses these connections, because each has its own copy of the filter chain.
 *
 * <p>This probe updates a connection's chain when it sees a request that did not pass through the filter. It lets that
 * request proceed only if the whole body has arrived, because reading the rest would block a thread. Otherwise the
 * client is told to retry.
 */
final class OlderConnections extends HttpServerProbe.Adapter {

    private final Filter filter;
    private final Exchanges exchanges;
    private final Predicate<Connection<?>> lacksRequiredTls;

    OlderConnections(Filter filter, Exchanges exchanges, Predicate<Connection<?>> lacksRequiredTls) {
        this.filter = filter;
        this.exchanges = exchanges;
        this.lacksRequiredTls = lacksRequiredTls;
    }

    @Override
    @SuppressWarnings("rawtypes") // Grizzly's probes take raw connections.
    public void onRequestReceiveEvent(HttpServerFilter server, Connection connection, Request request) {
        HttpRequestPacket packet = request.getRequest();
        boolean lacksTls = lacksRequiredTls.test(connection);
        if (Admission.exchangeOf(packet) != null || (!lacksTls && OtherApplications.serve(packet.getRequestURI()))) {
            return;
        }
        FilterChain chain = request.getContext().getFilterChain();
        synchronized (this) {
            int place = chain.indexOfType(FileCacheFilter.class);
            if (place >= 0) {
                chain.set(place, filter);
            }
        }
        Exchange exchange = exchanges.begin(GrizzlyChannel.of(packet, chain));
        packet.setAttribute(Exchange.ATTRIBUTE, exchange);
        if (lacksTls || !request.getInputBuffer().isFinished()) {
            exchange.refuse(BrokerException.of(Reason.BROKER_BUSY, "this node has just started; send the request again")
                    .retryAfter(Duration.ZERO));
        }
        if (lacksTls) {
            // A probe cannot stop a request, so only the refusal above keeps it from taking effect.
            connection.terminateSilently();
        }
    }
}
