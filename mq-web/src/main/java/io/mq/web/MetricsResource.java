package io.mq.web;

import io.mq.core.broker.TopicDescription;
import io.mq.core.broker.TopicFigures;
import io.mq.core.session.Session;
import io.mq.web.TopicJson.TopicDetails;
import io.mq.web.TopicJson.TopicPartition;
import io.mq.web.request.FreeParameters;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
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

/** Figures for monitoring. */
@Path("/")
@RequestScoped
public class MetricsResource {

    private static final ExpositionFormats FORMATS = ExpositionFormats.init();

    private static final Object SCRAPING = new Object();

    private static final MediaType OPEN_METRICS = new MediaType("application", "openmetrics-text");

    /** Where a scraper likes all equally, it gets the first. */
    private static final List<Variant> WRITTEN =
            Variant.mediaTypes(MediaType.TEXT_PLAIN_TYPE, OPEN_METRICS).build();

    @Inject
    private PrometheusRegistry registry;

    @Inject
    private Session session;

    /** What went through a topic since the node's start, and what is in it. */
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

    /** Always text: a scraper that would rather have something else takes it, too. */
    @GET
    @FreeParameters("")
    public Response all(@Context Request request) {
        session.requireSightOfCluster();
        Variant preferred = request.selectVariant(WRITTEN);
        ExpositionFormatWriter writer =
                preferred != null && preferred.getMediaType().equals(OPEN_METRICS)
                        ? FORMATS.getOpenMetricsTextFormatWriter()
                        : FORMATS.getPrometheusTextFormatWriter();
        StreamingOutput body = out -> {
            // With many topics a scrape builds tens of megabytes. The write only fills memory, and waits for no client.
            synchronized (SCRAPING) {
                writer.write(out, registry.scrape());
            }
        };
        return Response.ok(body)
                .header(HttpHeaders.CONTENT_TYPE, writer.getContentType())
                .build();
    }

    @GET
    @Path("topic/{name}")
    @Produces(MediaType.APPLICATION_JSON)
    public TopicMetrics topic(@PathParam("name") String name) {
        TopicDescription description = session.describeTopic(name);
        TopicFigures figures = session.topicFigures(description.topic());
        return new TopicMetrics(
                name,
                description.messages(),
                description.bytes(),
                figures.publishedMessages(),
                figures.publishedBytes(),
                figures.publishedPerSecond(),
                figures.deliveredMessages(),
                figures.deliveredBytes(),
                figures.deliveredPerSecond(),
                TopicDetails.of(description).partitions());
    }
}
