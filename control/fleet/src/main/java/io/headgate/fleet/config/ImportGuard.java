package io.headgate.fleet.config;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.Sequence;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an imported configuration from overwriting another one, or from mixing with it. Stateless.
 *
 * <p>The importers generate the same object names for every source, such as {@code hosts/*} and
 * {@code listeners/http}, so the import of a second server would replace the routes and the authentication of the
 * first. A new version of the same server is recognised by what the two have in common.
 *
 * <p>A host is served on all listeners by default, and an import restricts its hosts only as far as its own listeners
 * require. With a listener or a host that is not in the import, a private site could become public.
 */
final class ImportGuard {
    private static final String LISTENERS = "listeners";
    private static final String HOSTS = "hosts";

    private ImportGuard() {}

    /**
     * @param stored the objects of the shared configuration that the edit does not remove
     * @throws ConfigRejectedException if the import would overwrite another server, or mix with stored objects
     */
    static void check(SortedMap<ConfigObjectId, Member> stored, SortedMap<ConfigObjectId, Member> imported) {
        SortedMap<ConfigObjectId, Member> written = new TreeMap<>(imported);
        written.entrySet().removeIf(entry -> areEqual(stored.get(entry.getKey()), entry.getValue()));
        SortedMap<ConfigObjectId, Member> others = new TreeMap<>(stored);
        others.keySet().removeAll(imported.keySet());

        List<String> replaced = written.keySet().stream()
                .filter(id -> stored.containsKey(id))
                .map(ConfigObjectId::toString)
                .toList();
        if (!replaced.isEmpty() && Outline.of(stored).isUnrelatedTo(Outline.of(imported))) {
            throw rejection("is of another server than the shared configuration, and would replace "
                    + ProblemCollector.listed(replaced)
                    + ". To serve both, import one main file that includes all sites.");
        }
        rejectMixing(written, others);
        // A listener that only gets other settings serves the same clients as before.
        written.entrySet()
                .removeIf(entry -> stored.containsKey(entry.getKey())
                        && texts(stored.get(entry.getKey()), "bind").equals(texts(entry.getValue(), "bind")));
        rejectMixing(others, written);
    }

    /** Rejects the import if a host of the first objects would be served on a listener of the second. */
    private static void rejectMixing(
            SortedMap<ConfigObjectId, Member> withHosts, SortedMap<ConfigObjectId, Member> withListeners) {
        List<String> hosts = ids(withHosts, HOSTS, host -> has(host, "routes") && !has(host, LISTENERS));
        List<String> listeners = ids(
                withListeners,
                LISTENERS,
                listener -> texts(listener, "protocol").stream().allMatch(protocol -> protocol.startsWith("http")));
        if (!hosts.isEmpty() && !listeners.isEmpty()) {
            throw rejection("would mix with stored objects, and serve " + ProblemCollector.listed(hosts) + " on "
                    + ProblemCollector.listed(listeners) + ". Remove the stored ones with --remove, add them to the"
                    + " file, or give each host its listeners.");
        }
    }

    private static ConfigRejectedException rejection(String reason) {
        return new ConfigRejectedException(List.of("this import " + reason + " To replace the whole configuration,"
                + " use --prune. To merge the two as headgate diff shows, use --force."));
    }

    private static List<String> ids(SortedMap<ConfigObjectId, Member> objects, String kind, Predicate<Member> wanted) {
        return objects.entrySet().stream()
                .filter(entry -> entry.getKey().kind().equals(kind) && wanted.test(entry.getValue()))
                .map(entry -> entry.getKey().toString())
                .toList();
    }

    private static boolean areEqual(@Nullable Member one, Member other) {
        return one != null && Objects.equals(ConfigObjects.plain(one.value()), ConfigObjects.plain(other.value()));
    }

    private static boolean has(Member object, String key) {
        return object.value() instanceof Mapping mapping && mapping.members().containsKey(key);
    }

    /** Returns the text, or the list of texts, that an object has under a key. */
    private static List<String> texts(@Nullable Member object, String key) {
        Member member = object != null && object.value() instanceof Mapping mapping
                ? mapping.members().get(key)
                : null;
        if (member == null) {
            return List.of();
        }
        List<YamlNode> values = member.value() instanceof Sequence list ? list.items() : List.of(member.value());
        return values.stream()
                .flatMap(it -> it instanceof Scalar scalar ? Stream.of(scalar.text()) : Stream.of())
                .toList();
    }

    /**
     * The names and addresses by which a server is recognised.
     *
     * @param hostNames the patterns and aliases, except {@code *}
     */
    private record Outline(
            Set<String> listeners, Set<String> addresses, Set<String> hostNames, Set<String> pools, boolean hasHosts) {
        static Outline of(SortedMap<ConfigObjectId, Member> objects) {
            Set<String> listeners = new HashSet<>();
            Set<String> addresses = new HashSet<>();
            Set<String> hostNames = new HashSet<>();
            Set<String> pools = new HashSet<>();
            objects.forEach((id, member) -> {
                switch (id.kind()) {
                    case LISTENERS -> {
                        listeners.add(id.name());
                        addresses.addAll(texts(member, "bind"));
                    }
                    case HOSTS -> {
                        hostNames.add(id.name());
                        hostNames.addAll(texts(member, "aliases"));
                    }
                    case "pools" -> pools.add(id.name());
                    default -> {}
                }
            });
            boolean hasHosts = !hostNames.isEmpty();
            hostNames.remove("*");
            return new Outline(listeners, addresses, hostNames, pools, hasHosts);
        }

        boolean isUnrelatedTo(Outline other) {
            boolean hasOtherListeners = !listeners.isEmpty()
                    && differ(addresses, other.addresses)
                    && (differ(listeners, other.listeners) || differ(pools, other.pools));
            return hasOtherListeners || (hasHosts && other.hasHosts && differ(hostNames, other.hostNames));
        }

        private static boolean differ(Set<String> some, Set<String> others) {
            return !some.equals(others) && Collections.disjoint(some, others);
        }
    }
}
