package io.headgate.cli.cluster.check;

import io.headgate.base.ErrorText;
import io.headgate.certificates.order.StoredCertificates;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.RolloutStatus.NodeAnswer;
import io.headgate.member.ClockOffset;
import io.headgate.member.backup.BackupRecord;
import io.headgate.member.enrolment.ClusterInventory;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.CertificateValidity;
import io.headgate.store.MemberStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that the rules know about a cluster.
 *
 * @param now the time by this machine's clock, when the reads began
 * @param memberSites the sites that the operator has stated, by member
 * @param inventory null unless this machine's credentials are from {@code cluster init} or {@code join}
 */
record ClusterSnapshot(
        Instant now,
        List<StoreMemberView> members,
        Map<String, String> memberSites,
        @Nullable Gathered<ClusterInventory> inventory,
        Gathered<Nodes> nodes,
        Gathered<Served> served,
        Gathered<StoredCertificates> certificates,
        Gathered<List<BackupRecord>> backups) {
    /**
     * A member of the store.
     *
     * @param host of its peer URL; empty if it has none
     */
    record StoreMemberView(String name, String host, boolean isLearner, Gathered<MemberState> state) {
        /** Returns whether it responds, has a leader, and has not lost its vote. */
        boolean isUp() {
            return state.value() != null
                    && state.value().hasLeader()
                    && state.value().errors().stream().noneMatch(error -> error.contains(MemberStatus.DOES_NOT_VOTE));
        }

        /** Returns whether the TLS handshake with it failed, on either side, because of a certificate's dates. */
        boolean failsOnCertificateDates() {
            return state.failure().contains("certificate_expired")
                    || state.failure().contains(ErrorText.OR_WRONG_CLOCK);
        }

        String subject() {
            return "members." + name;
        }
    }

    /**
     * The responses of a member.
     *
     * @param version null if it is not reported
     * @param format null on etcd
     * @param certificate of its client port; null without TLS
     * @param unreached the names of the members to which it reports no direct link
     */
    record MemberState(
            boolean hasLeader,
            List<String> unreached,
            List<String> errors,
            @Nullable String version,
            @Nullable DataFormat format,
            Gathered<Access> access,
            @Nullable Gathered<CertificateValidity> certificate,
            Gathered<ClockOffset> clock) {}

    record DataFormat(int agreed, int newest, boolean isHeld) {}

    /** The clients that a member admits without credentials. */
    enum Access {
        NONE,
        /** Those on its own machine; on etcd, possibly others too. */
        LOOPBACK,
        ANY
    }

    /** The running nodes with their results for the newest revision, and the lost and stopped ones. */
    record Nodes(ConfigRevision newest, List<NodeAnswer> running, List<NodeRegistry.Entry> absent) {
        List<NodeReport> reports() {
            return running.stream().map(NodeAnswer::node).toList();
        }
    }

    /** The DNS zones of the newest revision, and its names with managed certificates. */
    record Served(List<String> zones, List<String> managedNames) {
        static final Served NOTHING = new Served(List.of(), List.of());
    }

    /** Returns whether every member has responded, and the store's contents could be read. */
    boolean isComplete() {
        return states().size() == members.size()
                && Stream.of(inventory, nodes, served, certificates, backups)
                        .allMatch(part -> part == null || part.value() != null);
    }

    /** Returns the enrolled machines; none if they are not known. */
    List<ClusterInventory.MachineItem> machines() {
        return inventory == null || inventory.value() == null
                ? List.of()
                : inventory.value().machines();
    }

    static boolean hasRole(ClusterInventory.MachineItem machine, Predicate<MachineRole> which) {
        return Stream.of(MachineRole.values())
                .filter(which)
                .anyMatch(role -> role.toString().equals(machine.role()));
    }

    /** Returns the running nodes; none if they are not known. */
    List<NodeReport> reports() {
        return nodes.value() == null ? List.of() : nodes.value().reports();
    }

    /** Returns a member's site, or null. An embedded member has the name of its node. */
    @Nullable
    String siteOf(String member) {
        List<NodeRegistry.Entry> absent =
                nodes.value() == null ? List.of() : nodes.value().absent();
        return Stream.of(
                        Stream.ofNullable(memberSites.get(member)),
                        reports().stream()
                                .filter(node -> node.node().equals(member))
                                .flatMap(node -> Stream.ofNullable(node.site())),
                        machines().stream()
                                .filter(machine -> machine.name().equals(member))
                                .flatMap(machine -> Stream.ofNullable(machine.site())),
                        absent.stream()
                                .filter(node -> node.node().equals(member))
                                .flatMap(node -> Stream.ofNullable(node.site())))
                .flatMap(sites -> sites)
                .findFirst()
                .orElse(null);
    }

    /** Returns the responses of the members that have responded. */
    List<MemberState> states() {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(member.state().value()))
                .toList();
    }

    boolean isEtcd() {
        return !states().isEmpty() && states().stream().allMatch(state -> state.format() == null);
    }
}
