package io.mq.system.deploy;

import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;

@WebFilter("/*")
public class FailingFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    @Override
    public void init() {
        throw new IllegalStateException(FailedDeploymentIT.CAUSE);
    }
}
