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
import java.util.stream.Stream;

/**
 * Keeps an imported configuration from overwriting an unrelated one. Stateless.
 *
 * <p>The importers generate the same object names for every source, such as {@code hosts/*} and
 * {@code listeners/http}, and a host is served on all listeners. So the import of a second server would replace the
 * routes and the authentication of the first, or publish its own on the first one's ports. A new version of the same
 * server is recognised by what the two have in common, and is applied like any other file.
 */
final class ImportGuard {
    private ImportGuard() {}

    /**
     * @param stored the objects of the shared configuration that the edit does not remove
     * @throws ConfigRejectedException if the import is of another server, and would change what the stored one serves
     */
    static void check(SortedMap<ConfigObjectId, Member> stored, SortedMap<ConfigObjectId, Member> imported) {
        Outline old = Outline.of(stored);
        Outline next = Outline.of(imported);
        boolean hasOtherListeners = !old.listeners.isEmpty()
                && differ(old.addresses, next.addresses)
                && (differ(old.listeners, next.listeners) || differ(old.pools, next.pools));
        boolean hasOtherHosts = old.hasHosts && next.hasHosts && differ(old.hostNames, next.hostNames);
        if (!hasOtherListeners && !hasOtherHosts) {
            return;
        }
        List<String> replaced = imported.entrySet().stream()
                .filter(entry -> {
                    Member existing = stored.get(entry.getKey());
                    return existing != null && !areEqual(existing, entry.getValue());
                })
                .map(entry -> entry.getKey().toString())
                .toList();
        if (!replaced.isEmpty()) {
            throw rejection(hasOtherListeners, "replace " + ProblemCollector.listed(replaced));
        }
        if (hasOtherListeners && old.hasHosts && next.hasHosts) {
            throw rejection(hasOtherListeners, "serve the hosts of each on the listeners of both");
        }
    }

    private static ConfigRejectedException rejection(boolean hasOtherListeners, String effect) {
        String parts = hasOtherListeners ? "listeners" : "hosts";
        String message = "this import has other " + parts + " than the shared configuration, and applying it would "
                + effect + ". To serve both, import one main file that includes all sites. To replace the whole"
                + " configuration, use --prune. To merge them as headgate diff shows, use --force.";
        return new ConfigRejectedException(List.of(message));
    }

    private static boolean differ(Set<String> some, Set<String> others) {
        return !some.equals(others) && Collections.disjoint(some, others);
    }

    private static boolean areEqual(Member one, Member other) {
        return Objects.equals(ConfigObjects.plain(one.value()), ConfigObjects.plain(other.value()));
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
                    case "listeners" -> {
                        listeners.add(id.name());
                        texts(member, "bind").forEach(addresses::add);
                    }
                    case "hosts" -> {
                        hostNames.add(id.name());
                        texts(member, "aliases").forEach(hostNames::add);
                    }
                    case "pools" -> pools.add(id.name());
                    default -> {}
                }
            });
            boolean hasHosts = !hostNames.isEmpty();
            hostNames.remove("*");
            return new Outline(listeners, addresses, hostNames, pools, hasHosts);
        }

        /** Returns the text, or the list of texts, that an object has under a key. */
        private static Stream<String> texts(Member object, String key) {
            Member member = object.value() instanceof Mapping mapping
                    ? mapping.members().get(key)
                    : null;
            if (member == null) {
                return Stream.of();
            }
            List<YamlNode> values = member.value() instanceof Sequence list ? list.items() : List.of(member.value());
            return values.stream().flatMap(it -> it instanceof Scalar scalar ? Stream.of(scalar.text()) : Stream.of());
        }
    }
}
