package io.mq.system.deploy;

import jakarta.annotation.PostConstruct;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;

@Singleton
@Startup
public class FailingBean {

    @PostConstruct
    void start() {
        throw new IllegalStateException(FailedDeploymentIT.CAUSE);
    }
}
