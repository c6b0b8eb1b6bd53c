package io.mq.web.resource;

import io.mq.core.broker.metrics.TopicCounters;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.session.Session;
import io.mq.web.representation.TopicJson.TopicDetails;
import io.mq.web.representation.TopicJson.TopicPartition;
import io.mq.web.request.ExtraParameters;
import io.mq.web.transport.SerialRequests;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import jakarta.ws.rs.core.Variant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Exposes the metrics of the node and of single topics. */
@Path("/")
@RequestScoped
public class MetricsResource {

    private static final ExpositionFormats FORMATS = ExpositionFormats.init();

    /** Runs one scrape at a time, because a scrape of many topics allocates tens of megabytes. */
    private static final SerialRequests SCRAPES = new SerialRequests();

    private static final MediaType OPEN_METRICS = new MediaType("application", "openmetrics-text");

    /** The supported exposition formats. The first is used if the scraper has no preference. */
    private static final List<Variant> SUPPORTED_FORMATS =
            Variant.mediaTypes(MediaType.TEXT_PLAIN_TYPE, OPEN_METRICS).build();

    @Inject
    private PrometheusRegistry registry;

    @Inject
    private Session session;

    @Inject
    private Responder responder;

    /** A topic's current size, and its traffic since the node started. */
    public record TopicMetrics(
            String topic,
            long messages,
            long bytes,
            long publishedMessages,
            long publishedBytes,
            double publishedPerSecond,
            long deliveredMessages,
            long deliveredBytes,
            double deliveredPerSecond,
            List<TopicPartition> partitions) {}

    /** Returns all metrics. Only text formats are offered, because scrapers that prefer protobuf also accept text. */
    @GET
    @ExtraParameters("")
    public CompletionStage<Response> all(@Context Request request) {
        session.cluster().requireVisible();
        Variant preferred = request.selectVariant(SUPPORTED_FORMATS);
        ExpositionFormatWriter writer =
                preferred != null && preferred.getMediaType().equals(OPEN_METRICS)
                        ? FORMATS.getOpenMetricsTextFormatWriter()
                        : FORMATS.getPrometheusTextFormatWriter();
        VisibleMetrics visible = new VisibleMetrics(session.authorizer());
        return SCRAPES.submit(
                () -> scrape(writer, visible),
                responder.exchange().executor(),
                responder.exchange().whenResponding());
    }

    private Response scrape(ExpositionFormatWriter writer, VisibleMetrics visible) {
        MetricSnapshots metrics = visible.of(registry.scrape());
        StreamingOutput body = out -> writer.write(out, metrics);
        return Response.ok(body)
                .header(HttpHeaders.CONTENT_TYPE, writer.getContentType())
                .build();
    }

    @GET
    @Path("topic/{name}")
    @Produces(MediaType.APPLICATION_JSON)
    public TopicMetrics topic(@PathParam("name") String name) {
        TopicDescription description = session.topics().describe(name);
        TopicCounters metrics = session.topics().counters(description.topic());
        return new TopicMetrics(
                name,
                description.messages(),
                description.bytes(),
                metrics.publishedMessages(),
                metrics.publishedBytes(),
                metrics.publishedPerSecond(),
                metrics.deliveredMessages(),
                metrics.deliveredBytes(),
                metrics.deliveredPerSecond(),
                TopicDetails.of(description).partitions());
    }
}
