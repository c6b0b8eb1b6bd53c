package io.mq.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ZonePlacementTest {

    private static final Zones SIX =
            new Zones(Map.of("a1", "a", "a2", "a", "b1", "b", "b2", "b", "c1", "c", "c2", "c"));

    /** The first voter leads, and all other nodes are observers. */
    private static ShardVoters shard(String name, Collection<String> nodes, List<String> voters) {
        return new ShardVoters(name, new TreeSet<>(voters), without(nodes, voters), Optional.of(voters.get(0)));
    }

    private static SortedSet<String> without(Collection<String> nodes, Collection<String> removed) {
        return nodes.stream().filter(node -> !removed.contains(node)).collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<VoterChange> propose(Set<String> absent, Set<String> gone, String... voters) {
        Set<String> nodes = SIX.byNode().keySet();
        Set<String> present = without(nodes, absent);
        return VoterPlacement.propose(3, SIX, present, present, gone, List.of(shard("0", nodes, List.of(voters))));
    }

    private static VoterChange change(String promoted, String demoted) {
        return new VoterChange("0", Optional.ofNullable(promoted), Optional.ofNullable(demoted));
    }

    @Test
    void repairsChooseByZone() {
        assertThat(propose(Set.of(), Set.of(), "a1", "b1")).containsExactly(change("c1", null));
        assertThat(propose(Set.of(), Set.of(), "a1", "b1", "c1", "c2")).containsExactly(change(null, "c1"));
        assertThat(propose(Set.of("c1"), Set.of("c1"), "a1", "b1", "c1")).containsExactly(change("c2", "c1"));
    }

    @Test
    void votersAreNotSpreadWhileOneIsBrieflyAbsent() {
        assertThat(propose(Set.of("b1"), Set.of(), "a1", "a2", "b1")).isEmpty();
        assertThat(propose(Set.of(), Set.of(), "a1", "a2", "b1")).containsExactly(change("c1", "a2"));
    }

    @Test
    void majorityIsMoreThanHalfOfSeveralVotersInANamedZone() {
        assertThat(SIX.findMajority(List.of("unknown", "a1", "a2"))).contains("a");
        assertThat(SIX.findMajority(List.of("a1", "a2", "b1", "b2", "c1"))).isEmpty();
        assertThat(SIX.findMajority(List.of("a1"))).isEmpty();
        assertThat(new Zones(Map.of("x", "", "y", "")).findMajority(List.of("x", "y", "z")))
                .isEmpty();
    }

    @Test
    void convergesToBestSpreadAsNodesAndZonesLeaveAndReturn() {
        Seeds.forEach(300, random -> new History(random).run());
    }

    private static final class History {

        private static final List<String> NAMES = List.of("a", "b", "", "c", "d");

        private final Random random;
        private final int factor;
        private final Map<String, String> zones = new TreeMap<>();
        private final Map<String, ShardVoters> shards = new TreeMap<>();

        History(Random random) {
            this.random = random;
            this.factor = 1 + 2 * random.nextInt(3);
            int names = 1 + random.nextInt(NAMES.size());
            for (int i = 2 + random.nextInt(8); i > 0; i--) {
                zones.put("n" + i, NAMES.get(random.nextInt(names)));
            }
            List<String> nodes = new ArrayList<>(zones.keySet());
            for (int i = random.nextInt(6); i >= 0; i--) {
                Collections.shuffle(nodes, random);
                shards.put("s" + i, shard("s" + i, nodes, nodes.subList(0, 1 + random.nextInt(nodes.size()))));
            }
        }

        void run() {
            settle(Set.of());
            settle(Set.of("n1"));
            settle(zones.keySet().stream()
                    .filter(node -> zones.get(node).equals("a"))
                    .collect(Collectors.toSet()));
            zones.put("n2", NAMES.get(random.nextInt(NAMES.size())));
            settle(Set.of());
        }

        /** Follows the proposals until there are none, while leaders move and some changes fail. */
        private void settle(Set<String> gone) {
            Set<String> present = without(zones.keySet(), gone);
            Set<String> seen = new HashSet<>();
            List<VoterChange> changes;
            do {
                assertThat(seen.add(shards.values().stream()
                                .map(ShardVoters::voters)
                                .toList()
                                .toString()))
                        .as("no placement repeats")
                        .isTrue();
                shards.replaceAll((name, shard) -> elect(shard, gone));
                changes = VoterPlacement.propose(factor, new Zones(zones), present, present, gone, shards.values());
                changes.stream().limit(1L + random.nextInt(4)).forEach(change -> follow(change, gone));
            } while (!changes.isEmpty());
            for (ShardVoters shard : shards.values()) {
                List<String> best = bestSpread(present);
                Set<String> voters = without(shard.voters(), gone);
                assertThat(voters).hasSameSizeAs(best);
                assertThat(pairsInOneZone(voters)).as("%s in %s", shard, zones).isEqualTo(pairsInOneZone(best));
                assertBalancedWithinZones(shard, gone);
            }
        }

        private void assertBalancedWithinZones(ShardVoters shard, Set<String> gone) {
            for (String voter : without(shard.voters(), shard.leader().stream().toList())) {
                assertThat(without(shard.observers(), gone))
                        .noneMatch(node -> zones.get(node).equals(zones.get(voter)) && load(node) + 1 < load(voter));
            }
        }

        private long load(String node) {
            return shards.values().stream()
                    .filter(shard -> shard.voters().contains(node))
                    .count();
        }

        private ShardVoters elect(ShardVoters shard, Set<String> gone) {
            List<String> able = new ArrayList<>(without(shard.voters(), gone));
            Collections.shuffle(able, random);
            return new ShardVoters(
                    shard.shard(),
                    shard.voters(),
                    shard.observers(),
                    able.stream().findFirst());
        }

        private void follow(VoterChange change, Set<String> gone) {
            ShardVoters shard = shards.get(change.shard());
            change.promoted().ifPresent(node -> {
                assertThat(gone).doesNotContain(node);
                shard.observers().remove(node);
                shard.voters().add(node);
            });
            change.demoted().ifPresent(node -> {
                assertThat(shard.leader()).isNotEqualTo(Optional.of(node));
                shard.voters().remove(node);
                shard.observers().add(node);
            });
        }

        /** Takes the first node of each zone, then the second, and so on. */
        private List<String> bestSpread(Set<String> nodes) {
            return nodes.stream()
                    .sorted(Comparator.comparingLong(node -> rankInZone(node, nodes)))
                    .limit(factor)
                    .toList();
        }

        private long pairsInOneZone(Collection<String> nodes) {
            return nodes.stream().mapToLong(node -> rankInZone(node, nodes)).sum();
        }

        private long rankInZone(String node, Collection<String> nodes) {
            String zone = zones.get(node);
            return nodes.stream()
                    .filter(other -> !zone.isEmpty() && zone.equals(zones.get(other)) && other.compareTo(node) < 0)
                    .count();
        }
    }
}
