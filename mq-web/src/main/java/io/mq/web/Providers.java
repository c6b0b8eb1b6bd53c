package io.mq.web;

import io.mq.web.filter.ConfirmingRequest;
import io.mq.web.problem.ProblemMappers;
import io.mq.web.request.JsonBody;
import io.mq.web.request.Parameters;
import io.mq.web.request.RequestHead;
import io.mq.web.request.UndeclaredInputFilter;
import io.mq.web.response.ResponseLimit;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The providers that all JAX-RS applications share, so that they parse requests and report errors in the same way. */
final class Providers {

    /** Disables WADL, which would be a less complete duplicate of {@link OpenApiPage}. */
    static final Map<String, Object> PROPERTIES = Map.of("jersey.config.server.wadl.disableWadl", true);

    private Providers() {}

    static Set<Class<?>> with(Class<?>... others) {
        return Stream.concat(
                        Stream.of(
                                RequestHead.class,
                                UndeclaredInputFilter.class,
                                Parameters.class,
                                JsonBody.class,
                                ResponseLimit.class,
                                ConfirmingRequest.Withholding.class,
                                ProblemMappers.BrokerErrorMapper.class,
                                ProblemMappers.HttpErrorMapper.class,
                                ProblemMappers.FallbackMapper.class),
                        Stream.of(others))
                .collect(Collectors.toUnmodifiableSet());
    }
}
