package io.mq.web;

import io.mq.web.request.BasePaths;
import io.mq.web.resource.MetricsResource;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.util.Map;
import java.util.Set;

/** Serves metrics at the path that Prometheus scrapes by default. */
@ApplicationPath(BasePaths.METRICS)
public class MetricsApplication extends Application {

    @Override
    public Map<String, Object> getProperties() {
        return Providers.PROPERTIES;
    }

    @Override
    public Set<Class<?>> getClasses() {
        return Providers.with(MetricsResource.class);
    }
}
