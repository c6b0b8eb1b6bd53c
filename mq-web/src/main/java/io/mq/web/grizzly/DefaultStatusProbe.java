package io.mq.web.grizzly;

import io.mq.web.request.BasePaths;
import io.mq.web.request.OtherApplications;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.util.HttpStatus;

/**
 * Gives an API request status 500 until it reaches {@link io.mq.web.filter.FrontFilter}. If Payara fails before that, it
 * may only log the exception and send the response as it is. A client would take the default of 200 for a success.
 */
public final class DefaultStatusProbe extends HttpServerProbe.Adapter {

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onRequestReceiveEvent(HttpServerFilter filter, Connection connection, Request request) {
        String path = request.getRequestURI();
        if (path.startsWith(BasePaths.API) && !OtherApplications.serve(path)) {
            request.getResponse().setStatus(HttpStatus.INTERNAL_SERVER_ERROR_500);
        }
    }
}
