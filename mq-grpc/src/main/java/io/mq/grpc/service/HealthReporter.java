package io.mq.grpc.service;

import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.mq.core.broker.Broker;
import io.mq.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Publishes the broker's readiness through {@code grpc.health.v1}, for the whole server and for the queue service. */
public final class HealthReporter {

    /** How often the status is refreshed. Checking the broker's readiness is very cheap. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final HealthStatusManager manager = new HealthStatusManager();
    private final Broker broker;

    /** Guarded by {@code this}. */
    private boolean isStopped;

    public HealthReporter(Broker broker) {
        this.broker = broker;
        refresh();
    }

    public BindableService service() {
        return manager.getHealthService();
    }

    public void startOn(ScheduledExecutorService scheduler) {
        var _ = scheduler.scheduleWithFixedDelay(
                this::refresh, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void refresh() {
        if (isStopped) {
            return;
        }
        ServingStatus status = broker.status().isReady() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        manager.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        manager.setStatus(MessageQueueServiceGrpc.SERVICE_NAME, status);
    }

    /** Reports NOT_SERVING from now on, regardless of the broker's health. */
    public synchronized void stop() {
        if (!isStopped) {
            isStopped = true;
            manager.enterTerminalState();
        }
    }
}
