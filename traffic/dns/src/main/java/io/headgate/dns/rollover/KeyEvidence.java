package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.DelegationView.Parent;
import io.headgate.dns.rollover.DelegationView.Server;
import io.headgate.dns.wire.DnsName;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares a zone's state with the records that its nodes, name servers and parent serve. Immutable. */
final class KeyEvidence {
    final KeyState state;
    final List<NodeKeyReport> nodes;
    final DelegationView view;

    private final DnsName apex;
    private final List<DnsKey> published;
    private final List<DnsKey> keySigners;
    private final List<DnsKey> zoneSigners;

    KeyEvidence(KeyState state, List<NodeKeyReport> nodes, DelegationView view) {
        this.state = state;
        this.nodes = nodes;
        this.view = view;
        apex = state.apex();
        published = state.keysThat(KeyEntry::published);
        keySigners = state.keysThat(KeyEntry::signsKeys);
        zoneSigners = state.keysThat(KeyEntry::signsZone);
    }

    CacheTtls ttls() {
        var ttls = new CacheTtls(state.settings().keyTtlSeconds(), 0, 0, view.ttlSeconds());
        for (NodeKeyReport node : nodes) {
            ttls = ttls.max(new CacheTtls(0, node.longestTtlSeconds(), 0, 0));
        }
        for (Server server : view.servers()) {
            ttls = ttls.max(new CacheTtls(server.keyTtlSeconds(), server.zoneTtlSeconds(), 0, 0));
        }
        for (Parent parent : view.parents()) {
            ttls = ttls.max(new CacheTtls(0, 0, parent.dsTtlSeconds(), 0));
        }
        return ttls;
    }

    /** Returns whether all of the parent's servers have responded. */
    boolean parentIsKnown() {
        return view.parentFailures().isEmpty()
                && (!view.parents().isEmpty() || !state.settings().hasParent());
    }

    /** Returns the DS records of any of the parent's servers, sorted. */
    List<DelegationSigner> parentDs() {
        return view.parents().stream()
                .flatMap(parent -> parent.ds().stream())
                .distinct()
                .sorted(Comparator.comparing(DelegationSigner::toString))
                .toList();
    }

    /** Returns whether the zone has a parent, and none of its servers has returned a DS record. */
    boolean lacksDs() {
        return state.settings().hasParent() && parentDs().isEmpty();
    }

    boolean isSecure() {
        return parentIsKnown()
                && !view.parents().isEmpty()
                && view.parents().stream()
                        .allMatch(parent -> parent.ds().stream().anyMatch(this::leadsToSigner));
    }

    /** Returns whether a validator can get from this DS record to Headgate's answers. */
    boolean leadsToSigner(DelegationSigner ds) {
        return keySigners.stream().anyMatch(key -> published.contains(key) && key.matches(apex, ds));
    }

    boolean isKnown(DelegationSigner ds) {
        return state.keys().stream().anyMatch(entry -> entry.key().matches(apex, ds));
    }

    boolean isNewest(DelegationSigner ds) {
        return state.newest().key().matches(apex, ds);
    }

    boolean hasNewest(Parent parent) {
        return parent.ds().stream().anyMatch(this::isNewest);
    }

    /** Returns whether unsigning waits for a DS record. Before the first offer, another provider's is irrelevant. */
    boolean preventsUnsigning(DelegationSigner ds) {
        return state.phase() != KeyPhase.SIGNING
                || ds.keyTag() == state.newest().key().tag();
    }

    /** Returns one sentence for each of the parent's servers whose DS records the phase is not finished with. */
    List<String> parentObjections() {
        boolean needsNewDs =
                !state.unsigning() && (state.phase() == KeyPhase.SWITCHING || state.phase() == KeyPhase.SHARING_DS);
        if (state.phase() == KeyPhase.SHARING_DS && lacksDs()) {
            // Headgate's DS record alone would make the other provider bogus. The zone moves in without one.
            return List.of();
        }
        if (needsNewDs && parentDs().isEmpty() && state.anchorsConfirmed()) {
            return List.of();
        }
        if (needsNewDs && !state.settings().hasParent()) {
            return List.of("the change of the trust anchors is not confirmed");
        }
        return view.parents().stream()
                .flatMap(parent -> objection(parent, needsNewDs).map(text -> parent.label() + " " + text).stream())
                .toList();
    }

    private Optional<String> objection(Parent parent, boolean needsNewDs) {
        if (needsNewDs && !hasNewest(parent)) {
            return Optional.of(
                    "has no DS record for key " + state.newest().key().tag());
        }
        return parent.ds().stream()
                .filter(ds -> state.unsigning()
                        ? preventsUnsigning(ds)
                        : state.phase() == KeyPhase.SWITCHING && !isNewest(ds))
                .map(DelegationSigner::keyTag)
                .min(Comparator.naturalOrder())
                .map(tag -> "still has a DS record for key " + tag);
    }

    /** Returns whether a server signs with a key that only Headgate has, as its secondaries do too. */
    boolean isOurs(Server server) {
        return state.keysThat(entry -> entry.origin() == KeyEntry.Origin.GENERATED).stream()
                .anyMatch(key -> server.keySigners().contains(key.tag()));
    }

    /** Returns whether a server's data validates with Headgate's DNSKEY records, and the reverse. */
    boolean isCompatible(Server server) {
        return !Collections.disjoint(server.zoneSigners(), tags(published))
                && !Collections.disjoint(server.published(), zoneSigners);
    }

    /** Returns the difference between what a server serves and what the phase requires of it. */
    Optional<String> objection(Server server) {
        if (state.phase() != KeyPhase.UNSIGNED && !isOurs(server)) {
            if (state.unsigning() && server.cds().stream().noneMatch(this::isKnown)) {
                return Optional.empty();
            }
            if (!state.unsigning()
                    && (state.phase() == KeyPhase.SHARING_KEYS || state.phase() == KeyPhase.SHARING_DS)) {
                return sharingObjection(server);
            }
            if (state.phase() == KeyPhase.MOVING) {
                return Optional.of("does not serve Headgate's signatures");
            }
        }
        if (!server.published().equals(Set.copyOf(published))) {
            return Optional.of("publishes " + named(tags(List.copyOf(server.published()))) + " (expected: "
                    + named(tags(published)) + ")");
        }
        if (!server.keySigners().equals(tags(keySigners))) {
            return Optional.of("signs its DNSKEY records with " + named(server.keySigners()) + " (expected: "
                    + named(tags(keySigners)) + ")");
        }
        if (!server.zoneSigners().equals(tags(zoneSigners))) {
            return Optional.of(
                    "signs with " + named(server.zoneSigners()) + " (expected: " + named(tags(zoneSigners)) + ")");
        }
        Set<DelegationSigner> cds = state.unsigning()
                ? Set.of(DelegationView.REMOVAL)
                : state.offered().stream().map(key -> key.ds(apex)).collect(Collectors.toSet());
        return server.cds().equals(cds) ? Optional.empty() : Optional.of("has outdated CDS records");
    }

    private Optional<String> sharingObjection(Server server) {
        if (lacksDs()) {
            return Optional.empty();
        }
        if (!server.published().containsAll(zoneSigners)) {
            return Optional.of("does not publish " + named(tags(zoneSigners)));
        }
        return isCompatible(server)
                ? Optional.empty()
                : Optional.of("signs with " + named(server.zoneSigners()) + " (expected: an imported key)");
    }

    private static Set<Integer> tags(List<DnsKey> keys) {
        return keys.stream().map(DnsKey::tag).collect(Collectors.toSet());
    }

    static String named(Set<Integer> tags) {
        String list = tags.stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
        return tags.isEmpty() ? "no key" : (tags.size() == 1 ? "key " : "keys ") + list;
    }
}
