package io.mq.core.access;

import io.mq.core.message.Names;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whose a topic or group name is, where a pattern with {@code %u} matches it for several users. Under
 * {@code %u-*}, the name {@code shop-eu-orders} is that of {@code shop-eu} if this user exists or was deleted, and
 * otherwise that of {@code shop}. A name that mq knows only as the creator of topics owns just those topics.
 * See docs/decisions/users.md.
 *
 * <p>One thread modifies it. Any thread may read it.
 */
public final class NameOwners {

    /** The names of users and deleted users. */
    private final NavigableSet<String> known = new ConcurrentSkipListSet<>();

    /** The topics that contain the name of their creator, by creator. */
    private final NavigableMap<String, Set<String>> created = new ConcurrentSkipListMap<>();

    /** The forms of the allow rules with {@code %u}, each with its number of rules. */
    private final Map<Form, Integer> forms = new ConcurrentHashMap<>();

    /**
     * The text around the first {@code %u} of a pattern.
     *
     * @param separator the character after it, or "" for {@code %u*}; absent if the pattern is an exact name
     */
    private record Form(Resource.Kind kind, String lead, Optional<String> separator) {

        static Form of(Permission permission) {
            String pattern = permission.pattern();
            return new Form(
                    permission.kind(),
                    pattern.substring(0, pattern.indexOf(Permission.USER)),
                    Optional.of(permission.separator()).filter(any -> permission.isPrefix()));
        }

        /** Returns the patterns of all names that begin with a user's name in this form. */
        Stream<Permission> namesOf(String user) {
            String stem = lead + user;
            return separator.equals(Optional.of(""))
                    ? Stream.of(Permission.names(kind, stem, true))
                    : Stream.concat(
                            Stream.of(Permission.names(kind, stem, false)),
                            Permission.SEPARATORS.stream().map(each -> Permission.names(kind, stem + each, true)));
        }
    }

    NameOwners() {}

    void setKnown(String user, boolean isKnown) {
        if (isKnown && !resemblesDeadLetters(user)) {
            known.add(user);
        } else {
            known.remove(user);
        }
    }

    void add(TopicCreator creator) {
        if (creator.topic().contains(creator.user()) && !resemblesDeadLetters(creator.user())) {
            created.computeIfAbsent(creator.user(), first -> ConcurrentHashMap.newKeySet())
                    .add(creator.topic());
        }
    }

    void remove(TopicCreator creator) {
        created.computeIfPresent(creator.user(), (user, topics) -> {
            topics.remove(creator.topic());
            return topics.isEmpty() ? null : topics;
        });
    }

    /** @param change 1 for an added rule, and -1 for a removed one */
    void count(AccessRule rule, int change) {
        if (rule.allows() && rule.permission().hasUser()) {
            forms.merge(Form.of(rule.permission()), change, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    void clear() {
        known.clear();
        created.clear();
        forms.clear();
    }

    /** Returns what an allow rule or a token's limit gives to a user. It leaves out the names of other users. */
    Permission grant(Permission permission, String user) {
        if (!permission.hasUser()) {
            return permission;
        }
        Permission matched = permission.forUser(user);
        if (resemblesDeadLetters(user) || (!known.contains(user) && isAmbiguous(user))) {
            return matched.except(List.of(Permission.names(permission.kind(), "", true)));
        }
        Form own = Form.of(permission);
        return matched.except(Stream.concat(Stream.of(own), forms.keySet().stream())
                .filter(form -> form.kind == own.kind)
                .flatMap(form -> namesOfOthers(form, own.lead + user, user, matched))
                .filter(matched::overlaps)
                .distinct()
                .toList());
    }

    /**
     * Returns the names that begin with {@code stem}, but that the form gives to someone other than {@code user}.
     *
     * @param wanted begins with the stem. Only users whose names can overlap it are visited, because this runs for every
     *     call, and a short name may be the start of thousands of others.
     */
    private Stream<Permission> namesOfOthers(Form form, String stem, String user, Permission wanted) {
        if (form.lead.startsWith(stem)) {
            return Stream.of(Permission.names(form.kind, form.lead, true));
        }
        if (!stem.startsWith(form.lead)) {
            return Stream.empty();
        }
        String rest = wanted.pattern().substring(form.lead.length());
        Function<NavigableSet<String>, Stream<String>> othersAmong = users -> {
            Stream<String> shorter = IntStream.rangeClosed(stem.length() - form.lead.length(), rest.length())
                    .mapToObj(end -> rest.substring(0, end))
                    .filter(users::contains);
            Stream<String> longer = wanted.isPrefix()
                    ? users.subSet(rest, false, rest + Character.MAX_VALUE, false).stream()
                    : Stream.empty();
            return Stream.concat(shorter, longer).filter(other -> !other.equals(user));
        };
        return Stream.concat(
                othersAmong.apply(known).flatMap(form::namesOf),
                othersAmong
                        .apply(created.navigableKeySet())
                        .filter(other -> !known.contains(other))
                        .flatMap(other -> createdBy(form, other)));
    }

    /** Returns the topics that a user created under their own name, with their dead-letter topics. */
    private Stream<Permission> createdBy(Form form, String user) {
        return created.getOrDefault(user, Set.of()).stream()
                .filter(topic -> form.namesOf(user).anyMatch(names -> names.matches(Resource.Kind.TOPIC, topic)))
                .flatMap(topic -> Stream.of(
                        Permission.names(form.kind, topic, false),
                        Permission.names(form.kind, topic + Names.DEAD_LETTER_SUFFIX, true)));
    }

    /** Returns whether an allow rule could give this user's names to another user, unless mq knows the former. */
    public boolean isAmbiguous(String user) {
        return forms.keySet().stream()
                .anyMatch(form -> form.separator.filter(user::contains).isPresent());
    }

    /** Returns whether a user with a shorter name could reach the resource if mq forgot this user. */
    public boolean shields(String user, Resource resource) {
        return forms.keySet().stream()
                .anyMatch(form ->
                        form.separator.filter(user::contains).isPresent() && isLongestMatch(form, user, resource));
    }

    /** @param creator the resource's creator, who counts even if mq does not know that user */
    Optional<String> displacedBy(String newUser, Resource resource, Optional<String> creator) {
        if (known.contains(newUser) || creator.equals(Optional.of(newUser))) {
            return Optional.empty();
        }
        return forms.keySet().stream()
                .filter(form -> form.separator.isPresent()
                        && resource.name().startsWith(form.lead + newUser)
                        && isLongestMatch(form, newUser, resource))
                .flatMap(form -> IntStream.range(1, newUser.length())
                        .filter(end -> newUser.startsWith(form.separator.get(), end))
                        .mapToObj(end -> newUser.substring(0, end)))
                .filter(shorter -> known.contains(shorter) || creator.equals(Optional.of(shorter)))
                .max(Comparator.naturalOrder());
    }

    private boolean isLongestMatch(Form form, String user, Resource resource) {
        Predicate<Permission> matches = names -> names.matches(resource.kind(), resource.name());
        return form.namesOf(user).anyMatch(matches)
                && namesOfOthers(
                                form, form.lead + user, user, Permission.names(resource.kind(), resource.name(), false))
                        .noneMatch(matches);
    }

    /** The dead letters of {@code shop} are in {@code shop.dlq}, which must not be the name of a user's topic. */
    private static boolean resemblesDeadLetters(String user) {
        return Names.originOfDeadLetters(user).isPresent();
    }
}
