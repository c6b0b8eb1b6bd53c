package io.mq.web;

import io.mq.web.request.BasePaths;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.util.Map;
import java.util.Set;

/** The REST API. All resources share one path prefix and version. */
@ApplicationPath(BasePaths.API)
public class ApiApplication extends Application {

    @Override
    public Map<String, Object> getProperties() {
        return Providers.PROPERTIES;
    }

    @Override
    public Set<Class<?>> getClasses() {
        return Providers.with(
                TopicsResource.class,
                PublishResource.class,
                FetchResource.class,
                SearchResource.class,
                TailResource.class,
                OverviewResource.class,
                DeadLettersResource.class,
                GroupsResource.class,
                QueueResource.class,
                NodeResource.class,
                ClusterResource.class,
                ClusterTable.class,
                AccessResource.class,
                AccessText.class,
                ForwardedResource.class,
                ForwardingFilter.class,
                CaughtUpFilter.class);
    }
}
