package io.headgate.cli.cluster.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.certificates.order.StoredCertificates;
import io.headgate.cli.cluster.check.ClusterFinding.Level;
import io.headgate.cli.cluster.check.ClusterSnapshot.Access;
import io.headgate.cli.cluster.check.ClusterSnapshot.DataFormat;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.cli.cluster.check.ClusterSnapshot.Nodes;
import io.headgate.cli.cluster.check.ClusterSnapshot.Served;
import io.headgate.cli.cluster.check.ClusterSnapshot.StoreMemberView;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.RolloutStatus.Answer;
import io.headgate.fleet.membership.RolloutStatus.NodeAnswer;
import io.headgate.fleet.membership.ServingState;
import io.headgate.member.ClockOffset;
import io.headgate.member.backup.BackupRecord;
import io.headgate.member.enrolment.ClusterInventory;
import io.headgate.member.enrolment.ClusterInventory.MachineItem;
import io.headgate.pki.CertificateValidity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterChecklistTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final TreeMap<String, ConfigRevision.ObjectRef> objects = new TreeMap<>();
    private final List<StoreMemberView> members = new ArrayList<>();
    private final Map<String, String> sites = new TreeMap<>();
    private final List<NodeAnswer> running = new ArrayList<>();
    private final List<NodeRegistry.Entry> absent = new ArrayList<>();
    private final List<BackupRecord> backups = new ArrayList<>();
    private final Map<String, List<String>> unreached = new HashMap<>();
    private @Nullable Gathered<ClusterInventory> inventory;
    private Served served = Served.NOTHING;
    private StoredCertificates certificates = new StoredCertificates(Map.of(), Set.of());
    private boolean isReadable = true;
    private @Nullable DataFormat format = new DataFormat(3, 3, false);
    private Access access = Access.NONE;
    private ClockOffset clock = new ClockOffset(Duration.ZERO, Duration.ZERO);
    private CertificateValidity presented = new CertificateValidity(inDays(-10), inDays(80));

    private static Instant inDays(int days) {
        return NOW.plus(Duration.ofDays(days));
    }

    /**
     * A member is its site's letter or {@code ?}, and its host's digit; {@code -} is down, {@code +} a learner, and
     * {@code !} has lost its vote.
     */
    private void members(String words) {
        for (String word : words.split(" ", -1)) {
            String name = "m" + members.size();
            if (word.charAt(0) != '?') {
                sites.put(name, word.substring(0, 1));
            }
            var state = new MemberState(
                    true,
                    unreached.getOrDefault(name, List.of()),
                    word.contains("!") ? List.of("the member has lost its durable state and does not vote") : List.of(),
                    "1.0",
                    format,
                    Gathered.of(access),
                    Gathered.of(presented),
                    Gathered.of(clock));
            members.add(new StoreMemberView(
                    name,
                    word.substring(1, 2),
                    word.contains("+"),
                    word.contains("-") ? Gathered.failed("no response") : Gathered.of(state)));
        }
    }

    private NodeReport.Builder node() {
        return NodeReport.builder("n" + running.size(), "id").revision(7).version("1.0");
    }

    private void run(NodeReport.Builder node, Answer answer) {
        running.add(new NodeAnswer(node.build(), answer));
    }

    private void enrol(MachineItem machine, String... authorities) {
        inventory = Gathered.of(new ClusterInventory(List.of(machine), List.of(), List.of(authorities)));
    }

    private <T> Gathered<T> read(T value) {
        return isReadable ? Gathered.of(value) : Gathered.failed("the store has no leader");
    }

    private List<ClusterFinding> findings() {
        return ClusterChecklist.of(snapshot());
    }

    private ClusterSnapshot snapshot() {
        return new ClusterSnapshot(
                NOW,
                members,
                sites,
                inventory,
                read(new Nodes(new ConfigRevision(7, "id", NOW.toString(), "me", "", objects), running, absent)),
                read(served),
                read(certificates),
                read(backups));
    }

    /** Returns the results of one check, the worst first. */
    private String results(String id) {
        return findings().stream()
                .filter(finding -> finding.id().equals(id))
                .map(finding -> finding.subject().replaceFirst(".*[.]", "") + ":" + finding.severity())
                .collect(Collectors.joining(" "))
                .toLowerCase(Locale.ROOT);
    }

    @Test
    void survivorsThatCannotReachEachOtherAreNoQuorum() {
        unreached.put("m1", List.of("m2"));
        members("e1 w2 x3");

        assertThat(results("members")).isEqualTo("m1:warning");
        assertThat(results("site-loss")).isEqualTo("e:critical w:passed x:passed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            e1 w2 x3        | store:passed   | e:passed w:passed x:passed
            e1 e2 w3        | store:passed   | e:critical w:passed
            e1 e2 w3 w4     | store:passed   | e:critical w:critical
            e1 e2 e3        | store:passed   | e:warning
            e1              | store:critical | e:warning
            e1 w2 x3+       | store:critical | e:critical w:critical
            e1 w2 x3-       | store:critical | e:critical w:critical x:passed
            e1 w2 x3!       | store:critical | e:critical w:critical x:passed
            e1 e2 w3 w4- x5 | store:passed   | e:critical w:passed x:passed
            e1 w2 ?3        | store:passed   | e:unknown w:unknown
            e1 w2 x3 y4 ?5  | store:passed   | e:passed w:passed x:passed y:passed
            ?1 ?2 ?3        | store:passed   | store:unknown
            e1 w2 x1        | store:critical | e:critical x:critical w:passed
            e1 e1 w3 w4 x5  | store:warning  | e:passed w:passed x:passed
            e1 w2- x3-      | store:unknown  | store:unknown
            """)
    void onlyVotersThatAreUpOnOtherMachinesSurviveALoss(String layout, String quorum, String siteLoss) {
        members(layout);

        assertThat(results("quorum")).isEqualTo(quorum);
        assertThat(results("site-loss")).isEqualTo(siteLoss);
    }

    @Test
    void aSilentMemberOrAnUnreadableStoreMakesTheCheckIncomplete() {
        members("e1 w2 x3 y4");
        assertThat(snapshot().isComplete()).isTrue();
        isReadable = false;
        assertThat(snapshot().isComplete()).isFalse();
        isReadable = true;
        members("z5-");
        assertThat(snapshot().isComplete()).isFalse();
    }

    @Test
    void withoutAQuorumTheSilentMembersAreNamedAndNothingThatNeedsThemPasses() {
        members("e1 w2- x3-");
        isReadable = false;
        inventory = Gathered.failed("the store has no leader");

        assertThat(findings().getFirst().severity()).isEqualTo(Level.CRITICAL);
        assertThat(findings().getFirst().message()).contains("no quorum", "no response from m1, m2");
        assertThat(findings())
                .filteredOn(finding -> finding.severity() == Level.PASSED)
                .extracting(ClusterFinding::id)
                .containsExactly("store-format");
        assertThat(findings()).allMatch(each -> each.expected().isEmpty() == (each.severity() == Level.PASSED));
    }

    /** A node is its site's letter or {@code ?}; {@code -} has no DNS, {@code !} is closed, {@code <} is behind. */
    @ParameterizedTest
    @CsvSource({
        "e w,passed",
        "e e,critical",
        "e w-,critical",
        "e w!,critical",
        "e w<,unknown",
        "e ?,unknown",
        "?,critical"
    })
    void aZoneNeedsServingNodesInTwoSites(String nodes, String result) {
        served = new Served(List.of("test"), List.of());
        for (String word : nodes.split(" ", -1)) {
            var traffic = new NodeTraffic(
                    word.contains("!") ? ServingState.NOT_SERVING : ServingState.SERVING,
                    List.of(),
                    word.contains("-") ? List.of() : List.of("192.0.2.1:53"),
                    List.of(),
                    0,
                    new TreeMap<>());
            run(
                    node().site(word.equals("?") ? null : word.substring(0, 1)).traffic(traffic),
                    word.contains("<") ? Answer.NONE : Answer.SERVES);
        }

        assertThat(results("dns")).isEqualTo("test:" + result);
    }

    /** Each number is the age in days of one member's daily backup. The sixth member has been removed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            - - -       | store:critical
            1 - 1       | store:passed
            1 1 -       | store:warning
            1 - 3       | m2:warning store:warning
            3 - -       | store:critical m0:warning
            1 - - 1     | store:unknown
            - - - - - 1 | store:critical
            """)
    void backupsMustBeRecentAndFromTwoSites(String ages, String expected) {
        members("e1 e2 w3 ?4 x5");
        String[] days = ages.split(" ", -1);
        for (int i = 0; i < days.length; i++) {
            if (!days[i].equals("-")) {
                backups.add(new BackupRecord(
                        "m" + i,
                        inDays(-Integer.parseInt(days[i])),
                        Duration.ofDays(1),
                        BackupRecord.DestinationKind.DIRECTORY,
                        null));
            }
        }

        assertThat(results("backups")).isEqualTo(expected);
    }

    @Test
    void onEtcdBackupsAreUnknownAndItsVersionIsNotComparedWithHeadgates() {
        format = null;
        members("e1 w2 x3");
        run(node().version("2.0"), Answer.SERVES);

        assertThat(results("backups")).isEqualTo("store:unknown");
        assertThat(results("versions")).isEqualTo("store:passed machines:passed");
        assertThat(results("store-format")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"node,53,machines:passed", "node,44,x:warning", "node,-1,x:critical", "client,-1,x:warning"})
    void aMachinesCertificateIsOverdueAtHalfItsLifetime(String role, int daysLeft, String expected) {
        members("e1");
        enrol(new MachineItem("x", role, "e", "", "a", inDays(daysLeft).toString()), "a");

        assertThat(results("machine-certificates")).isEqualTo(expected);
    }

    @Test
    void aRotationNamesTheMachineThatItWaitsForAndAnAbsentNodeIsReportedOnce() {
        members("e1");
        enrol(new MachineItem("x", "node", "e", "", "old", inDays(80).toString()), "old", "new");
        run(node(), Answer.SERVES);

        assertThat(findings()).extracting(ClusterFinding::message).contains("the rotation of the CA waits for x");
        assertThat(results("nodes")).isEqualTo("x:warning");
        absent.add(new NodeRegistry.Entry("x", "e", 7, NodeRegistry.State.LOST, "", null, null));
        assertThat(results("nodes")).isEqualTo("x:warning");
    }

    @ParameterizedTest
    @CsvSource({"40,machines:unknown m0:passed", "20,m0:warning machines:unknown", "-1,m0:critical machines:unknown"})
    void aHandMadeClusterShowsOnlyItsMembersCertificates(int daysLeft, String expected) {
        presented = new CertificateValidity(inDays(-300), inDays(daysLeft));
        members("e1");

        assertThat(results("machine-certificates")).isEqualTo(expected);
    }

    @Test
    void onlyTheCertificatesOfConfiguredNamesCount() {
        served = new Served(List.of(), List.of("good", "late", "expired", "revoked", "early", "missing"));
        certificates = new StoredCertificates(
                Map.of(
                        "good", new StoredCertificates.Summary(inDays(-60), inDays(1), inDays(28), false),
                        "late", new StoredCertificates.Summary(inDays(-60), inDays(-1), inDays(26), false),
                        "expired", new StoredCertificates.Summary(inDays(-60), inDays(-28), inDays(-1), false),
                        "early", new StoredCertificates.Summary(inDays(10), inDays(14), inDays(17), false),
                        "unused", new StoredCertificates.Summary(inDays(-60), inDays(-28), inDays(-1), false),
                        "revoked", new StoredCertificates.Summary(inDays(-60), inDays(1), inDays(28), true)),
                Set.of());

        assertThat(results("managed-certificates"))
                .isEqualTo("expired:critical revoked:critical early:critical missing:critical late:warning");
    }

    @Test
    void aNodeReportsItsMostUrgentCertificateFileUnlessItsReleaseIsOlder() {
        run(node(), Answer.SERVES);
        run(node().certificate(new NodeReport.CertificateFile("a.pem", inDays(1), inDays(31))), Answer.SERVES);
        assertThat(results("certificate-files")).isEqualTo("nodes:passed");
        run(node().certificate(new NodeReport.CertificateFile("a.pem", inDays(-1), inDays(29))), Answer.SERVES);
        run(node().certificate(new NodeReport.CertificateFile("a.pem", inDays(-31), inDays(-1))), Answer.SERVES);
        run(node().version(null), Answer.SERVES);

        assertThat(results("certificate-files")).isEqualTo("n3:critical n2:warning n4:unknown");
    }

    @Test
    void lackingASealingKeyIsCriticalOnlyIfItIsInUse() {
        run(node().version(null), Answer.NONE);
        assertThat(results("sealing-keys")).isEqualTo("n0:unknown");
        running.clear();
        certificates = new StoredCertificates(Map.of(), Set.of("a"));
        run(node().sealingKeys(List.of("a", "b")), Answer.SERVES);
        assertThat(results("sealing-keys")).isEqualTo("nodes:passed");
        run(node().sealingKeys(List.of("a")), Answer.SERVES);
        run(node(), Answer.SERVES);
        run(node().version(null), Answer.SERVES);

        assertThat(results("sealing-keys")).isEqualTo("n2:critical n1:warning n3:unknown");
    }

    @ParameterizedTest
    @CsvSource({"NONE,store:passed", "LOOPBACK,m0:warning", "ANY,m0:critical"})
    void aStoreMustAuthenticateItsClients(Access admitted, String expected) {
        access = admitted;
        members("e1");

        assertThat(results("store-access")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"-1,1,store:passed", "6,7,m0:warning", "-7,-6,m0:warning", "-99,-98,m0:critical", "-1,9,m0:unknown"})
    void aSlowResponseIsNeitherSkewNorAPass(int minSeconds, int maxSeconds, String expected) {
        clock = new ClockOffset(Duration.ofSeconds(minSeconds), Duration.ofSeconds(maxSeconds));
        members("e1");

        assertThat(results("clocks")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            the peer sent the TLS alert certificate_expired     | late:warning
            a certificate is not valid yet, or a clock is wrong | late:warning
            Connection refused                                  | late:unknown
            """)
    void aMemberThatAloneFailsOnCertificateDatesHasAWrongClock(String failure, String expected) {
        members.add(new StoreMemberView("late", "9", /* isLearner= */ false, Gathered.failed(failure)));
        assertThat(results("clocks")).isEqualTo("late:unknown");

        members("e1 w2");

        assertThat(results("clocks")).isEqualTo(expected);
    }

    @Test
    void aFleetWithoutARolloutPolicyIsWarned() {
        members("e1");
        assertThat(results("rollout-policy")).isEqualTo("rollout:warning");

        objects.put("rollout", new ConfigRevision.ObjectRef(7, "batch"));
        assertThat(results("rollout-policy")).isEqualTo("rollout:passed");
    }

    @Test
    void nodesThatDifferFromTheFleetAreReported() {
        format = new DataFormat(2, 3, false);
        members("e1");
        run(node().refused(8).problems(List.of("no such file")), Answer.REFUSES);
        run(node().version("2.0").time(inDays(1).toString()), Answer.NONE);

        assertThat(results("revision")).isEqualTo("n0:critical n1:warning");
        assertThat(results("clocks")).isEqualTo("n1:warning nodes:unknown store:passed");
        assertThat(results("versions")).isEqualTo("machines:warning");
        assertThat(results("store-format")).isEqualTo("store:warning");
    }
}
