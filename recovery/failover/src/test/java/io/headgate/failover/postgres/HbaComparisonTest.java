package io.headgate.failover.postgres;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.postgres.HbaComparison.Difference;
import io.headgate.failover.postgres.HbaComparison.Kind;
import io.headgate.failover.postgres.HbaComparison.Server;
import io.headgate.failover.postgres.HbaRule.Login;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HbaComparisonTest {
    private static final HbaAddress EAST = HbaAddress.literal("10.1.0.5");
    private static final HbaAddress WEST = HbaAddress.literal("10.2.0.9");
    private static final List<String> DATABASES = List.of("billing", "shop", "staff");
    private static final List<Login> LOGINS = List.of(
            new Login("shop", Set.of("shop"), false, true),
            new Login("ann", Set.of("ann", "staff"), false, true),
            new Login("copier", Set.of("copier"), true, false));

    /** Parses lines of the form {@code type databases roles address method}. */
    static List<HbaRule> rules(String file) {
        var rules = new ArrayList<HbaRule>();
        for (String line : file.lines().toList()) {
            String[] fields = line.split(" ", -1);
            String[] cidr = fields[3].split("/", -1);
            rules.add(new HbaRule(
                    "line " + (rules.size() + 1),
                    fields[0],
                    List.of(fields[1].split(",", -1)),
                    List.of(fields[2].split(",", -1)),
                    HbaAddress.literal(cidr[0]) instanceof HbaAddress.Block host
                            ? new HbaAddress.Block(host.bits(), host.first(), Integer.parseInt(cidr[1]))
                            : new HbaAddress.Named(fields[3]),
                    fields[4],
                    ""));
        }
        return rules;
    }

    private static List<Difference> compare(String east, String west) {
        return HbaComparison.of(
                new Server(rules(east), EAST, true), new Server(rules(west), WEST, true), DATABASES, LOGINS);
    }

    private static void assertOnly(List<Difference> differences, Kind kind, boolean locksOut) {
        assertThat(differences).singleElement().satisfies(difference -> {
            assertThat(difference.kind()).isEqualTo(kind);
            assertThat(difference.locksOutApplication()).isEqualTo(locksOut);
        });
    }

    private static String drawRule(TestCase tc, List<String> addresses) {
        return String.join(
                        " ",
                        tc.draw(sampledFrom("host", "hostssl", "hostnossl"), "type"),
                        tc.draw(sampledFrom("all", "shop", "sameuser", "samerole", "replication"), "database"),
                        tc.draw(sampledFrom("all", "shop", "+staff", "copier"), "role"),
                        tc.draw(sampledFrom(addresses), "address"),
                        tc.draw(sampledFrom("md5", "trust", "reject"), "method"))
                + "\n";
    }

    private static String drawFile(TestCase tc, List<String> addresses) {
        var file = new StringBuilder();
        for (int count = tc.draw(integers(0, 4), "rules"); count > 0; count--) {
            file.append(drawRule(tc, addresses));
        }
        return file.toString();
    }

    /** The oracle: the method for one client at {@code 192.0.2.host}, from the file's text. */
    private static String method(String file, boolean isTls, String database, Login login, int host) {
        for (String line : file.lines().toList()) {
            String[] fields = line.split("[ /]", -1);
            int hostBits = 32 - Integer.parseInt(fields[4]);
            int first = InetAddress.ofLiteral(fields[3]).getAddress()[3];
            boolean isDatabase = fields[1].equals(database)
                    || (fields[1].equals("all") && !database.equals("replication"))
                    || (fields[1].equals("sameuser") && database.equals(login.name()))
                    || (fields[1].equals("samerole") && login.groups().contains(database));
            boolean isRole = fields[2].equals("all") || login.groups().contains(fields[2].replace("+", ""));
            if (!fields[0].equals(isTls ? "hostnossl" : "hostssl")
                    && isDatabase
                    && isRole
                    && first >> hostBits == host >> hostBits) {
                return fields[5];
            }
        }
        return "reject";
    }

    @HegelTest
    void aRuleIsReportedExactlyIfSomeClientThatItAdmitsIsTreatedDifferently(TestCase tc) {
        var networks = List.of("192.0.2.0/29", "192.0.2.0/30", "192.0.2.4/30", "192.0.2.2/31", "192.0.2.5/32");
        String east = drawFile(tc, networks);
        String west = drawFile(tc, networks);
        var expected = new ArrayList<String>();
        for (Login login : LOGINS) {
            for (String database : List.of("billing", "shop", "staff", login.replicates() ? "replication" : "shop")) {
                for (int client = 0; client < 16; client++) {
                    boolean isTls = client >= 8;
                    String before = method(east, isTls, database, login, client % 8);
                    String after = method(west, isTls, database, login, client % 8);
                    if (!before.equals("reject") && !after.equals(before)) {
                        expected.add(before + " to " + after);
                    }
                }
            }
        }
        assertThat(compare(east, west).stream()
                        .map(difference -> difference.admitting().method() + " to "
                                + (difference.deciding() == null
                                        ? "reject"
                                        : difference.deciding().method()))
                        .toList())
                .hasSameElementsAs(expected);
    }

    @HegelTest
    void filesThatMirrorEachOthersSiteDoNotDiffer(TestCase tc) {
        String file = "host replication,billing copier PEER/32 md5\n"
                + drawFile(tc, List.of("SITE.0.0/16", "SITE.8.0/24", "SITE.8.20/32", "192.0.2.0/24"))
                + "host all all all reject";
        assertThat(compare(
                        file.replace("SITE", "10.1").replace("PEER", "10.2.0.9"),
                        file.replace("SITE", "10.2").replace("PEER", "10.1.0.5")))
                .isEmpty();
    }

    @Test
    void anEarlierRejectRuleLocksTheApplicationOut() {
        String both = "host all all 10.0.0.0/8 md5";
        List<Difference> differences = compare(both, "host shop shop all reject\n" + both);
        assertOnly(differences, Kind.REJECTED, true);
        assertThat(differences.getFirst().client().login().name()).isEqualTo("shop");
        String anywhere = "host all all all md5";
        assertOnly(compare(anywhere, "host shop shop 192.0.2.0/24 reject\n" + anywhere), Kind.REJECTED, true);
        assertThat(compare(both, both + "\nhost shop shop all reject")).isEmpty();
    }

    @Test
    void aCopiedFileAdmitsOnlyTheOtherSite() {
        String network = "host shop shop 10.1.0.0/16 md5";
        assertOnly(compare(network, network), Kind.OTHER_SITE_ONLY, true);
        String withPeer = network + "\nhost all all 10.2.0.9/32 md5";
        assertOnly(compare(withPeer, withPeer), Kind.OTHER_SITE_ONLY, true);
        String nearby = "host shop shop 10.1.8.0/24 md5";
        assertOnly(compare(nearby, nearby), Kind.OTHER_SITE_ONLY, false);
        String both = network + "\nhost shop shop 10.2.0.0/16 md5";
        assertThat(compare(both, both)).isEmpty();
    }

    @Test
    void aCopiedReplicationRuleDoesNotAdmitTheOldPrimary() {
        String file = "host replication copier 10.2.0.9/32 md5";
        List<Difference> differences = compare(file, file);
        assertOnly(differences, Kind.REJECTED, false);
        assertThat(differences.getFirst().client().address()).isEqualTo(EAST);
    }

    @Test
    void serversInOneSubnetShareTheirClients() {
        List<HbaRule> file = rules("host shop shop 10.1.0.4/32 md5\nhost all all 10.1.0.0/24 md5");
        assertThat(HbaComparison.of(
                        new Server(file, EAST, true),
                        new Server(file, HbaAddress.literal("10.1.0.6"), true),
                        DATABASES,
                        LOGINS))
                .isEmpty();
    }

    @Test
    void differencesThatAClientMaySurviveAreNotLockouts() {
        assertOnly(compare("host shop shop all md5", "host shop shop all ldap"), Kind.METHOD, false);
        assertOnly(compare("host shop shop all md5", "hostssl shop shop all md5"), Kind.REJECTED, false);
        assertOnly(compare("host shop shop .east.test md5", "host shop shop .west.test md5"), Kind.REJECTED, false);
        assertOnly(
                compare("host shop shop 172.19.0.0/16 md5", "host shop shop 172.20.0.0/16 md5"), Kind.REJECTED, false);
        assertOnly(compare("host shop shop ::1/128 md5", ""), Kind.REJECTED, false);
        assertThat(compare("host shop shop 10.1.0.0/16 md5", "host shop shop samenet md5"))
                .isEmpty();
    }

    @Test
    void aRegularExpressionMatchesTheRolesThatExist() {
        assertThat(compare("host all shop,ann all md5", "host all /^(shop|ann)$ all md5"))
                .isEmpty();
        assertOnly(compare("host all shop,ann all md5", "host all /^sh all md5"), Kind.REJECTED, true);
    }

    @Test
    void onlyContiguousMasksBecomeBlocks() {
        assertThat(HbaAddress.parse("10.1.2.3", "255.255.0.0")).hasToString("10.1.0.0/16");
        assertThat(HbaAddress.parse("::", "::")).hasToString("::/0");
        assertThat(HbaAddress.parse("10.0.0.1", "255.0.255.0")).isInstanceOf(HbaAddress.Named.class);
    }
}
