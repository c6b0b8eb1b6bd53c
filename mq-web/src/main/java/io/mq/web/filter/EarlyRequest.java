package io.mq.web.filter;

import java.security.cert.X509Certificate;
import java.util.List;

/** The head of a request that has not entered the servlet container. */
public interface EarlyRequest {

    /** Returns the header's first value, or null. */
    String getHeader(String name);

    List<String> getHeaders(String name);

    String getRemoteAddress();

    /** Returns the same id as the servlet request's connection. */
    String getConnectionId();

    List<X509Certificate> getClientCertificates();

    /** Returns null if the attribute is not set. */
    Object getAttribute(String name);

    /** Sets an attribute that the servlet request will have too. */
    void setAttribute(String name, Object value);
}
