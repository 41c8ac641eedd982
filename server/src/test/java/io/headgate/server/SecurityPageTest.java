package io.headgate.server;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** docs/security.md promises what tests show, and nothing else. */
class SecurityPageTest {
    private static final String SERVER = "server/src/test/java/io/headgate/server/";
    private static final String CONFIGURATION = "operations/configuration/src/test/java/io/headgate/configuration/";
    private static final String VIEW = "operations/view/src/test/java/io/headgate/view/";
    private static final String PROXY = "traffic/proxy/src/test/java/io/headgate/proxy/";
    private static final String HTTP = "traffic/http/src/test/java/io/headgate/http/";
    private static final String GOSSIP = "traffic/gossip/src/test/java/io/headgate/gossip/";
    private static final String ETCD = "state/etcd/src/test/java/io/headgate/etcd/";

    /** The test of each promise, by the words that it begins with. */
    private static final Map<String, String> TESTS = Map.ofEntries(
            entry("Each page of the", SERVER + "ConfigApiTest whoMayNotIsToldWhatItTakesAndNothingChanges"),
            entry("Without `admin.tokens` nobody", SERVER + "AdminTest onlyReadingIsAllowed"),
            entry("Without `admin.tokens` pages", SERVER + "AdminTest aHostThatIsNotLoopbackByItselfIsRefused"),
            entry("An admin address", CONFIGURATION + "BrokenFilesTest everyProblemIsReportedAtItsPlaceAndNothingElse"),
            entry(
                    "A token that is taken out",
                    SERVER + "OwnFileTest aTokenThatIsTakenOutIsGoneWhateverBecomesOfTheSharedConfiguration"),
            entry("A token is sent", SERVER + "StatusCommandTest aTokenIsShownWithoutTlsOnThisMachineOnly"),
            entry(
                    "Every change",
                    SERVER + "AdminServerTest"
                            + " everyChangeIsInTheLogWithTheAddressItCameFromAlsoOneThatFailedInside"),
            entry(
                    "Whoever is refused",
                    SERVER + "AdminServerTest whoIsRefusedAgainAndAgainIsCountedAndHidesNobodyElse"),
            entry("A store with", ETCD + "TlsTest aClientWithoutCertificateIsRefusedWhereOneIsAskedFor"),
            entry("A store that asks", SERVER + "OpenStoreTest itGoesOnAndSaysWhatThatMeansAtTheStart"),
            entry("Without TLS", SERVER + "StoreUsageTest badUsageSaysWhatWasGivenAndWhatWasExpected"),
            entry(
                    "Over TLS",
                    SERVER + "StoreMembersTest whoHasAnotherNamesCertificateOfTheSameAuthorityIsNotListenedTo"),
            entry(
                    "The folder of a store",
                    SERVER + "PrivateStoreTest whatAStoreWritesIsItsOwnersAndSoIsWhatAnEarlierVersionLeft"),
            entry("A secret file", SERVER + "SecretFileTest aSecretThatOthersMayReadIsRefused"),
            entry("Old messages", GOSSIP + "GossipTest whatIsPlayedAgainBringsNobodyBack"),
            entry("Fields by which", PROXY + "SpellingsTest noSpellingOfAFieldThatIsNotTheClientsIsBelieved"),
            entry("Whatever a route refuses", PROXY + "SpellingsTest noSpellingReachesWhatARouteRefusesOrDoesNotGive"),
            entry("Dots behind", HTTP + "RequestPathTest dotsBehindEncodedSlashesDoNotLeadOutOfWhatARouteGivesOut"),
            entry("A field that a route", PROXY + "TrailersTest whatARouteRemovesOrSetsInRequestsIsNoTrailerEither"),
            entry(
                    "An upstream connection",
                    PROXY + "ConnectionBindingTest anAuthenticatedConnectionServesOnlyItsClientAndClosesWithIt"),
            entry("A forged", PROXY + "PersistenceTest aForgedOrForeignCookieIsIgnoredAndReplaced"),
            entry(
                    "While the nodes' secret",
                    SERVER + "SecretRotationTest"
                            + " noClientLosesItsEndpointAndNoNodeAnotherAlsoWhileOneIsWithoutTheStore"),
            entry("A node with `node.files`", CONFIGURATION + "FileBoundsTest nothingElseIsEvenOpened"),
            entry("What was applied", SERVER + "OddTextsTest whatWasAppliedIsGotAndAppliedAgainTheSame"),
            entry("What somebody has", VIEW + "ShownTest textIsOneLineThatMovesNothingAndStaysAsItIs"),
            entry("Nothing that a client", SERVER + "MetricsTest aScrapeGivesEveryListedMetricAndNoOther"));

    @Test
    void everyPromiseHasItsTest() throws IOException {
        List<String> promises = Files.readAllLines(Path.of("../docs/security.md")).stream()
                .dropWhile(line -> !line.equals("| promise |"))
                .skip(2)
                .toList();
        assertThat(promises).hasSameSizeAs(TESTS.entrySet());
        for (Map.Entry<String, String> promised : TESTS.entrySet()) {
            assertThat(promises)
                    .filteredOn(line -> line.startsWith("| " + promised.getKey()))
                    .hasSize(1);
            String[] test = promised.getValue().split(" ", 2);
            assertThat(Path.of("..", test[0] + ".java"))
                    .content()
                    .as(promised.toString())
                    .contains("void " + test[1] + "(");
        }
    }
}
