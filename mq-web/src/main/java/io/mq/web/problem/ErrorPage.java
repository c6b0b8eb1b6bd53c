package io.mq.web.problem;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response.Status;
import java.io.IOException;

/** Renders errors that no resource handles: unknown paths, and requests that the application server rejects. */
@WebServlet(value = ErrorPage.PATH, asyncSupported = true)
public class ErrorPage extends HttpServlet {

    /** Must match web.xml. */
    public static final String PATH = "/problem";

    private static String path(HttpServletRequest request) {
        Object refused = request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI);
        return refused == null ? request.getRequestURI() : refused.toString();
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Object errorStatus = request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE);
        int status = errorStatus == null ? Status.NOT_FOUND.getStatusCode() : (int) errorStatus;
        Problem.ofHttp(status, request.getMethod(), path(request)).write(response);
    }
}
