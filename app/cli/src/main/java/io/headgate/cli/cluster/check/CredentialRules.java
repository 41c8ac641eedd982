package io.headgate.cli.cluster.check;

import static io.headgate.cli.cluster.check.ClusterFinding.critical;
import static io.headgate.cli.cluster.check.ClusterFinding.orPassed;
import static io.headgate.cli.cluster.check.ClusterFinding.passed;
import static io.headgate.cli.cluster.check.ClusterFinding.unknown;
import static io.headgate.cli.cluster.check.ClusterFinding.warning;

import io.headgate.certificates.order.StoredCertificates;
import io.headgate.cli.cluster.check.ClusterFinding.Level;
import io.headgate.cli.cluster.check.ClusterSnapshot.Access;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.cli.cluster.check.ClusterSnapshot.Nodes;
import io.headgate.cli.cluster.check.ClusterSnapshot.Served;
import io.headgate.cli.cluster.check.ClusterSnapshot.StoreMemberView;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.member.enrolment.ClusterInventory;
import io.headgate.member.enrolment.ClusterInventory.MachineItem;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.CertificateValidity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the store's client authentication, the certificates of machines and hosts, and sealing keys. Sans-I/O. */
final class CredentialRules {
    private static final String MACHINES = "machine-certificates";
    private static final String HOSTS = "managed-certificates";
    private static final String FILES = "certificate-files";

    private CredentialRules() {}

    static List<ClusterFinding> of(ClusterSnapshot cluster) {
        Gathered<StoredCertificates> stored = cluster.certificates();
        return Stream.of(
                        access(cluster),
                        cluster.inventory() == null
                                ? presented(cluster)
                                : cluster.inventory().check(MACHINES, "machines", all -> enrolled(cluster, all)),
                        cluster.nodes().check(FILES, "nodes", nodes -> files(nodes, cluster.now())),
                        cluster.served()
                                .check(
                                        HOSTS,
                                        "hosts",
                                        served -> stored.check(HOSTS, "hosts", all -> hosts(cluster, served, all))),
                        cluster.nodes()
                                .check(
                                        "sealing-keys",
                                        "nodes",
                                        nodes -> stored.check("sealing-keys", "nodes", all -> keys(nodes, all))))
                .flatMap(List::stream)
                .toList();
    }

    private static List<ClusterFinding> access(ClusterSnapshot cluster) {
        String id = "store-access";
        List<ClusterFinding> found = new ArrayList<>();
        for (StoreMemberView member : cluster.members()) {
            found.addAll(member.state()
                    .check(
                            id,
                            member.subject(),
                            state -> state.access()
                                    .check(id, member.subject(), access -> access(member, state, access))));
        }
        return orPassed(found, id, "store", "every member uses TLS and authenticates its clients");
    }

    private static List<ClusterFinding> access(StoreMemberView member, MemberState state, Access access) {
        String id = "store-access";
        String fix = "require client certificates from your own CA, or run etcdctl auth enable";
        return switch (access) {
            case ANY ->
                List.of(critical(
                        id, member.subject(), "any client can read and change everything, including secrets", fix));
            case LOOPBACK ->
                List.of(warning(id, member.subject(), "admits clients on its machine without credentials", fix));
            case NONE ->
                state.certificate() == null
                        ? List.of(warning(
                                id,
                                member.subject(),
                                "passwords and secrets cross the network in plain text",
                                "give the member a certificate, and use https"))
                        : List.of();
        };
    }

    /** Checks the certificates of the members' client ports, because a hand-made cluster has no list of machines. */
    private static List<ClusterFinding> presented(ClusterSnapshot cluster) {
        List<ClusterFinding> found = new ArrayList<>();
        for (StoreMemberView member : cluster.members()) {
            String subject = member.subject();
            found.addAll(member.state()
                    .check(
                            MACHINES,
                            subject,
                            state -> state.certificate() == null
                                    ? List.of()
                                    : state.certificate()
                                            .check(MACHINES, subject, its -> presented(subject, its, cluster.now()))));
        }
        if (cluster.states().stream().anyMatch(state -> state.certificate() != null)) {
            found.add(unknown(
                    MACHINES,
                    "machines",
                    "the certificates of clients, and of peer ports without a node, are not visible",
                    "check their expiry by hand, and alert on HeadgateCertificateEnds"));
        }
        return found;
    }

    private static List<ClusterFinding> presented(String subject, CertificateValidity validity, Instant now) {
        String concern = validity.concern(now);
        if (concern == null) {
            return List.of(passed(MACHINES, subject, "its certificate is valid until " + validity.until()));
        }
        boolean isValid = validity.contains(now);
        return List.of(new ClusterFinding(
                MACHINES,
                isValid ? Level.WARNING : Level.CRITICAL,
                subject,
                "its certificate " + concern,
                "write a new certificate to the same file"));
    }

    private static List<ClusterFinding> enrolled(ClusterSnapshot cluster, ClusterInventory inventory) {
        // All machines' certificates have the same lifetime.
        Duration lifetime = cluster.states().stream()
                .flatMap(state -> Stream.ofNullable(state.certificate()))
                .flatMap(certificate -> Stream.ofNullable(certificate.value()))
                .map(validity -> Duration.between(validity.from(), validity.until()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        List<ClusterFinding> found = new ArrayList<>();
        for (MachineItem machine : inventory.machines()) {
            found.addAll(
                    inventory.mustRejoin(machine)
                            ? List.of(new ClusterFinding(
                                    MACHINES,
                                    machine.role().equals(MachineRole.CLIENT.toString())
                                            ? Level.WARNING
                                            : Level.CRITICAL,
                                    "machines." + machine.name(),
                                    "its certificate is from a CA that is no longer trusted",
                                    "repeat its join with a new token, or run headgate cluster remove "
                                            + machine.name()))
                            : machine(machine, lifetime, cluster.now()));
        }
        if (inventory.acceptsHandMade()) {
            found.add(warning(
                    MACHINES,
                    "machines",
                    "hand-made certificates are still accepted",
                    "join the remaining machines, then run headgate cluster rotate-ca --finish"));
        } else if (inventory.authorities().size() > 1) {
            found.add(warning(
                    MACHINES,
                    "machines",
                    "the rotation of the CA waits for " + NameList.of(inventory.behind().stream()),
                    "start or remove those machines; for a client, a pipeline or an application, run headgate cluster"
                            + " renew"));
        }
        return orPassed(found, MACHINES, "machines", "every machine's certificate is renewed in time");
    }

    private static List<ClusterFinding> machine(MachineItem machine, @Nullable Duration lifetime, Instant now) {
        String subject = "machines." + machine.name();
        boolean isClient = machine.role().equals(MachineRole.CLIENT.toString());
        String fix = machine.knownRole().renewalAdvice() + (isClient ? ", or remove it" : "");
        if (machine.expires().isEmpty()) {
            return List.of(unknown(MACHINES, subject, "has made no renewal check since it joined", fix));
        }
        Instant end = Instant.parse(machine.expires());
        if (now.isAfter(end)) {
            boolean votes = ClusterSnapshot.hasRole(machine, MachineRole::votes);
            return List.of(new ClusterFinding(
                    MACHINES,
                    isClient ? Level.WARNING : Level.CRITICAL,
                    subject,
                    "its certificate expired at " + end,
                    (votes ? "start it" : "repeat its join with a new token") + ", or run headgate cluster remove "
                            + machine.name()));
        }
        if (lifetime == null) {
            return List.of(
                    unknown(MACHINES, subject, "its renewal time is not known: no member's certificate was read", fix));
        }
        return now.isAfter(new CertificateValidity(end.minus(lifetime), end).halfway())
                ? List.of(warning(MACHINES, subject, "its renewal is overdue; the certificate expires at " + end, fix))
                : List.of();
    }

    private static List<ClusterFinding> hosts(ClusterSnapshot cluster, Served served, StoredCertificates stored) {
        List<ClusterFinding> found = new ArrayList<>();
        for (String name : served.managedNames()) {
            StoredCertificates.Summary certificate = stored.byName().get(name);
            String subject = "hosts." + name;
            String fix = "run headgate certs list '" + name + "' on a node for the error and advice";
            if (certificate == null) {
                found.add(critical(HOSTS, subject, "has no readable certificate in the store", fix));
            } else if (certificate.isRevoked()) {
                found.add(critical(HOSTS, subject, "its certificate is revoked", fix));
            } else if (cluster.now().isBefore(certificate.starts())) {
                found.add(critical(HOSTS, subject, "its certificate is not valid until " + certificate.starts(), fix));
            } else if (cluster.now().isAfter(certificate.expires())) {
                found.add(critical(HOSTS, subject, "its certificate expired at " + certificate.expires(), fix));
            } else if (cluster.now().isAfter(certificate.overdueAt())) {
                found.add(warning(
                        HOSTS,
                        subject,
                        "its renewal is overdue; the certificate expires at " + certificate.expires(),
                        fix));
            }
        }
        if (found.isEmpty() && !served.managedNames().isEmpty()) {
            found.add(passed(
                    HOSTS, "hosts", "certificates are valid for " + NameList.of(served.managedNames().stream())));
        }
        return orPassed(found, HOSTS, "hosts", "the configuration has no managed certificate");
    }

    /** Checks the certificates, CAs and CRLs that nodes read from files, each by the one that is most urgent there. */
    private static List<ClusterFinding> files(Nodes nodes, Instant now) {
        if (nodes.running().isEmpty()) {
            return List.of(unknown(FILES, "nodes", "not checked: no node is running", "start the nodes"));
        }
        List<ClusterFinding> found = new ArrayList<>();
        for (NodeReport node : nodes.reports()) {
            String subject = "nodes." + node.node();
            NodeReport.CertificateFile first = node.certificate();
            String fix = "replace the file, and run headgate status on the node for any others";
            if (node.version() == null) {
                found.add(unreported(FILES, subject));
            } else if (first != null && now.isAfter(first.end())) {
                found.add(critical(FILES, subject, first.file() + " expired at " + first.end(), fix));
            } else if (first != null && now.isAfter(first.due())) {
                found.add(warning(FILES, subject, first.file() + " expires at " + first.end(), fix));
            }
        }
        return orPassed(found, FILES, "nodes", "no running node has a certificate file that is due");
    }

    private static List<ClusterFinding> keys(Nodes nodes, StoredCertificates stored) {
        String id = "sealing-keys";
        if (nodes.running().isEmpty()) {
            return List.of(unknown(id, "nodes", "not checked: no node is running", "start the nodes"));
        }
        SortedSet<String> all = new TreeSet<>(stored.sealingKeys());
        nodes.reports().forEach(node -> all.addAll(keysOf(node)));
        List<ClusterFinding> found = new ArrayList<>();
        for (NodeReport node : nodes.reports()) {
            String subject = "nodes." + node.node();
            if (node.sealingKeys() == null && node.version() == null) {
                found.add(unreported(id, subject));
                continue;
            }
            List<String> lacking =
                    all.stream().filter(key -> !keysOf(node).contains(key)).toList();
            if (lacking.isEmpty()) {
                continue;
            }
            String lacks = "lacks the sealing key " + NameList.of(lacking.stream());
            String fix = "copy the file of node.sealing-keys from another node, or from its backup";
            if (lacking.stream().anyMatch(stored.sealingKeys()::contains)) {
                found.add(critical(id, subject, lacks + ", so it cannot read all certificates", fix));
            } else {
                found.add(warning(id, subject, lacks + ", which other nodes have", fix));
            }
        }
        return orPassed(
                found,
                id,
                "nodes",
                all.isEmpty() ? "no node has sealing keys" : "every running node has the same sealing keys");
    }

    private static ClusterFinding unreported(String id, String subject) {
        return unknown(
                id,
                subject,
                "not checked: a node reports this only with a configuration, and older releases do not",
                "apply a configuration, or finish the upgrade");
    }

    private static List<String> keysOf(NodeReport node) {
        return Objects.requireNonNullElse(node.sealingKeys(), List.of());
    }
}
