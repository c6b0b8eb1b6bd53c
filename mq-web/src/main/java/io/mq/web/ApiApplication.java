package io.mq.web;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.util.Map;
import java.util.Set;

/** The REST interface, one prefix and one version for all of it. */
@ApplicationPath(ApiApplication.PATH)
public class ApiApplication extends Application {

    static final String PATH = "/api/v1";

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
