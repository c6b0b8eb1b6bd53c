package io.mq.system.kafka.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.Futures;
import io.mq.system.kafka.ApacheKafka;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the page "Move from Kafka" under load, with its commands and the shipped settings. It takes too long for CI,
 * so its name matches no test pattern; {@code testing/kafka-applications/move} runs it.
 */
class MoveFromKafka {

    private static final int NODES = 3;
    private static final int RECORDS_PER_STEP = 5000;
    private static final String SHOP_PASSWORD = "the-shop's-password";

    private final Shop shop = new Shop();
    private final Group lagging = new Group("audit", "classic", Shop.ORDERS);
    private final List<Group> current = List.of(
            new Group("back:billing", "classic", "shop.*"),
            new Group("группа".repeat(7), "consumer", "shop.*"),
            new Group("g".repeat(255), "consumer", Shop.PRICES),
            new Group("connect-warehouse", "classic", Shop.ORDERS));
    private final List<Group> groups =
            Stream.concat(current.stream(), Stream.of(lagging)).toList();
    private final Map<Site, Admin> admins = new HashMap<>();
    private final Closer resources = Closer.create();
    private final Instant start = Instant.now();

    /** Differences do not end the run, so that it shows them all. */
    private final SoftAssertions comparisons = new SoftAssertions();

    private Page page;
    private Cluster cluster;
    private Site kafka;
    private Site mq;

    @AfterEach
    void stopEverything() throws IOException {
        admins.values().forEach(admin -> admin.close(Duration.ZERO));
        resources.close();
        comparisons.assertAll();
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void everythingMovesToMqAndBack(@TempDir(cleanup = CleanupMode.NEVER) Path directory) throws Exception {
        report("Logs are in " + directory);
        page = new Page(directory);
        launchMq();
        startKafka();
        lagging.stopAt(shop.now() + Shop.BACKLOG / 2);
        long first = shop.now();
        shop.open(kafka, admins.get(kafka));
        connectToMq();
        assertThat(page.run(Page.block("kafka-transactions.sh"), kafka, mq)).contains(Shop.TRANSACTIONAL_ID);
        page.run(Page.block("mq user add"), kafka, mq);

        move(kafka, mq, new Applications(kafka), "", first);
        page.run(Page.block("seek way-back"), kafka, mq);

        shop.addBusyTopic(admins.get(mq), "shop.returns", Map.of("retention.bytes", "1073741824"));
        Shop.set(admins.get(mq), Shop.PRICES, "delete.retention.ms", "172800000");
        long mark = shop.now();
        lagging.stopAt(mark + RECORDS_PER_STEP);
        Site asShop = signIn("SCRAM-SHA-256", "shop", SHOP_PASSWORD);
        move(mq, kafka, new Applications(asShop), Page.block("mq->kafka.enabled"), mark);

        lagging.stopAt(Long.MAX_VALUE);
        Applications returned = new Applications(kafka);
        returned.awaitProgress();
        returned.stop();
        report("%,d records were written. The groups skipped none, and repeated %,d."
                .formatted(
                        shop.now() - first,
                        groups.stream().mapToInt(Group::repeated).sum()));
        assertThat(cluster.nodes().stream().flatMap(node -> node.log().lines()))
                .filteredOn(line -> line.contains("SEVERE"))
                .isEmpty();
    }

    private void startKafka() throws IOException {
        ApacheKafka server =
                ApacheKafka.start(Files.createDirectory(page.directory().resolve("kafka")));
        resources.register(server::close);
        kafka = new Site("kafka", server.address(), Map.of());
        admins.put(kafka, kafka.admin());
        page.introduce(kafka);
    }

    private void launchMq() throws Exception {
        Path settings =
                page.write("mq.properties", Page.shipped("kafka-defaults.properties"), Page.block("mq.access.scram"));
        ServerOptions options = ServerOptions.in(page.directory())
                .withJvm("-Xmx512m")
                .with("mq.config", settings.toString())
                .with("mq.cluster.shards", "3")
                .with("mq.cluster.election-timeout", "2s");
        cluster = resources.register(Cluster.launch(
                options, new LoopbackNetwork(), NODES, Set.of(Cluster.Feature.KAFKA, Cluster.Feature.SECURITY)));
    }

    private void connectToMq() throws Exception {
        cluster.awaitReady(Site.TIMEOUT);
        String password = cluster.login().password();
        Files.copy(cluster.login().authorities().orElseThrow(), page.directory().resolve("ca.pem"));
        page.write("mq.url", cluster.nodes().get(0).httpUrl());
        page.write("admin.password", password);
        page.write("mirror.password", "the-mirror's-password");
        page.write("shop.password", SHOP_PASSWORD);
        mq = signIn("SCRAM-SHA-512", "admin", password);
        admins.put(mq, mq.admin());
        page.introduce(
                mq,
                "security.protocol=SASL_SSL",
                "ssl.ca.location=ca.pem",
                "sasl.mechanism=SCRAM-SHA-512",
                "sasl.username=admin",
                "sasl.password=" + password);
    }

    private Site signIn(String mechanism, String user, String password) {
        String address = cluster.nodes().stream().map(Node::kafkaAddress).collect(Collectors.joining(","));
        String jaas = "%s required username=\"%s\" password=\"%s\";"
                .formatted(ScramLoginModule.class.getName(), user, password);
        String authority = page.directory().resolve("ca.pem").toString();
        return new Site(
                "mq",
                address,
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", authority,
                        "sasl.mechanism", mechanism,
                        "sasl.jaas.config", jaas));
    }

    /** Mirrors the records from the timestamp {@code first} on, kills a node meanwhile, and cuts over. */
    private void move(Site source, Site target, Applications applications, String direction, long first)
            throws Exception {
        applications.awaitProgress();
        report("Mirroring from %s to %s.".formatted(source.alias(), target.alias()));
        page.write(
                "mirrormaker.properties",
                Page.shipped("mirrormaker.properties"),
                "kafka.bootstrap.servers = " + kafka.address(),
                "mq.bootstrap.servers = " + mq.address(),
                direction);
        Process mirror =
                page.start("mirror-to-" + target.alias(), Page.block("connect-mirror-maker.sh"), source, target);
        resources.register(mirror::destroyForcibly);
        awaitCopies(target);
        killAndRestartNode(target);
        applications.awaitProgress();
        applications.stop();
        cluster.awaitReady(Site.TIMEOUT);

        Inventory before = inventory(source);
        awaitAllCopied(source, target, before, first);
        Inventory after = inventory(target);
        for (Group group : current) {
            Map<TopicPartition, Integer> unread = before.unread(group);
            assertThat(unread.values()).containsOnly(0);
            Site.await("the position of " + group.id())
                    .untilAsserted(() -> assertThat(after.unread(group)).isEqualTo(unread));
        }
        comparisons
                .assertThat(page.run(Page.block("--all-groups"), source, target))
                .contains(current.stream().map(Group::id).toList());
        mirror.destroy();
        mirror.waitFor();
        correctLaggingGroup(source, target, before, after);
        String limit = "message.timestamp.before.max.ms";
        Shop.set(after.admin(), Shop.ARCHIVE, limit, before.settings().get(Shop.ARCHIVE + " " + limit));

        comparisons
                .assertThat(Maps.difference(before.settings(), after.settings()))
                .hasToString("equal");
        int positions = 0;
        for (Group group : groups) {
            comparisons.assertThat(after.unread(group)).as(group.id()).isEqualTo(before.unread(group));
            positions += after.unread(group).size();
        }
        report("Compared %d topic settings and %d group positions."
                .formatted(after.settings().size(), positions));
    }

    /** Kills the leader of a busy partition. The other nodes must carry the mirror without it. */
    private void killAndRestartNode(Site target) throws Exception {
        int port = admins.get(mq)
                .describeTopics(List.of(Shop.ORDERS))
                .allTopicNames()
                .get()
                .get(Shop.ORDERS)
                .partitions()
                .get(0)
                .leader()
                .port();
        Node victim = cluster.nodes().stream()
                .filter(node -> node.kafkaAddress().endsWith(":" + port))
                .findAny()
                .orElseThrow();
        victim.kill();
        report("Killed " + victim.id() + ".");
        awaitCopies(target);
        cluster.start(victim);
    }

    /** Waits until a record that is yet to be written has reached the target. */
    private void awaitCopies(Site target) {
        TopicPartition busy = new TopicPartition(Shop.ORDERS, 0);
        Map<TopicPartition, OffsetSpec> future = Map.of(busy, OffsetSpec.forTimestamp(shop.now()));
        Admin admin = admins.get(target);
        Site.await("new copies in " + target.alias())
                .until(() -> admin.listTopics().names().get().contains(Shop.ORDERS)
                        && admin.listOffsets(future).partitionResult(busy).get().offset() >= 0);
    }

    /** Relies on MirrorMaker's own offsets, as the page does, so that the comparison also checks that advice. */
    private void awaitAllCopied(Site source, Site target, Inventory inventory, long first) throws IOException {
        List<String> expected = new ArrayList<>();
        inventory.logs().forEach((partition, log) -> {
            if (log.lastEntry().getValue().timestamp() >= first) {
                expected.add("\"partition\":%d,\"topic\":\"%s\"}] {\"offset\":%d}"
                        .formatted(partition.partition(), partition.topic(), log.lastKey()));
            }
        });
        String commands = Page.block("mm2-offsets").replace(".kafka.", "." + source.alias() + ".");
        Site.await("MirrorMaker's offsets")
                .pollInterval(Duration.ofSeconds(10))
                .untilAsserted(
                        () -> assertThat(page.run(commands, source, target)).contains(expected));
    }

    /** Reads all records of a site, which must be those of the ledger. */
    private Inventory inventory(Site site) {
        Inventory inventory = new Inventory(admins.get(site), site.read(shop.partitions()));
        Inventory.Differences differences = inventory.compareWith(shop);
        report("%s has %,d records: %s".formatted(site.alias(), inventory.records(), differences));
        comparisons.assertThat(differences).isEqualTo(Inventory.Differences.NONE);
        return inventory;
    }

    private void correctLaggingGroup(Site source, Site target, Inventory before, Inventory after) throws Exception {
        Map<TopicPartition, Integer> unread = before.unread(lagging);
        Map<TopicPartition, Integer> translated = after.unread(lagging);
        report("The lagging group has yet to read %s, and by MirrorMaker's positions %s."
                .formatted(unread, translated));
        assertThat(unread).hasSize(Shop.PARTITIONS).doesNotContainValue(0);
        translated.forEach(
                (partition, count) -> comparisons.assertThat(count).isGreaterThanOrEqualTo(unread.get(partition)));
        for (Map.Entry<TopicPartition, OffsetAndMetadata> each :
                before.offsets(lagging).entrySet()) {
            String variables = "PARTITION=%d COMMITTED_OFFSET=%d\n"
                    .formatted(each.getKey().partition(), each.getValue().offset());
            page.run(variables + Page.block("--to-datetime"), source, target);
        }
    }

    private void report(String line) {
        System.out.printf("%4d s  %s%n", Duration.between(start, Instant.now()).toSeconds(), line);
    }

    /** The producer and the groups' members, running on one side. */
    private final class Applications {

        private final AtomicBoolean isProducerStopped = new AtomicBoolean();
        private final AtomicBoolean areMembersStopped = new AtomicBoolean();
        private final List<Future<?>> all = new ArrayList<>();
        private final Future<?> producer;

        Applications(Site site) {
            ExecutorService threads = Executors.newCachedThreadPool();
            resources.register(threads::shutdownNow);
            groups.forEach(group -> all.add(threads.submit(() -> group.consume(site, areMembersStopped::get))));
            producer = threads.submit(() -> {
                shop.produce(site, isProducerStopped::get);
                return null;
            });
            all.add(producer);
        }

        void awaitProgress() {
            long goal = shop.now() + RECORDS_PER_STEP;
            await("the producer", () -> shop.now() > goal);
        }

        void stop() throws InterruptedException, ExecutionException {
            isProducerStopped.set(true);
            producer.get();
            groups.forEach(group -> await("all records in " + group.id(), () -> group.unprocessed(shop) == 0));
            areMembersStopped.set(true);
            all.forEach(Futures::getUnchecked);
        }

        /** Ends early with the error of a client that has failed. */
        private void await(String what, BooleanSupplier condition) {
            Site.await(what).until(() -> {
                all.stream().filter(Future::isDone).forEach(Futures::getUnchecked);
                return condition.getAsBoolean();
            });
        }
    }
}
