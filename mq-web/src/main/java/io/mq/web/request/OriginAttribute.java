package io.mq.web.request;

import io.mq.core.config.RequestOrigin;
import jakarta.servlet.http.HttpServletRequest;

/** The request attribute that holds the {@link RequestOrigin}. It is set before any resource or page runs. */
public final class OriginAttribute {

    public static final String NAME = RequestOrigin.class.getName();

    private OriginAttribute() {}

    public static RequestOrigin get(HttpServletRequest request) {
        return (RequestOrigin) request.getAttribute(NAME);
    }
}
