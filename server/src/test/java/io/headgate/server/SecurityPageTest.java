package io.headgate.server;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that every promise in docs/security.md has a test. */
class SecurityPageTest {
    /** The test class and method of each promise, by its first words. */
    private static final Map<String, String> TESTS = Map.ofEntries(
            entry("Each page of the", "ConfigApiTest whoMayNotIsToldWhatItTakesAndNothingChanges"),
            entry("Without `admin.tokens` nobody", "NodeAdminTest onlyReadingIsAllowed"),
            entry("Without `admin.tokens` pages", "NodeAdminTest aHostThatIsNotLoopbackByItselfIsRefused"),
            entry("An admin address", "BrokenFilesTest everyProblemIsReportedAtItsPlaceAndNothingElse"),
            entry(
                    "A token that is taken out",
                    "NodeConfigWatcherTest aTokenThatIsTakenOutIsGoneWhateverBecomesOfTheSharedConfiguration"),
            entry("A token is sent", "StatusCommandTest aTokenIsShownWithoutTlsOnThisMachineOnly"),
            entry(
                    "Every change",
                    "AdminServerTest everyChangeIsInTheLogWithTheAddressItCameFromAlsoOneThatFailedInside"),
            entry("Whoever is refused", "AdminServerTest whoIsRefusedAgainAndAgainIsCountedAndHidesNobodyElse"),
            entry("A store with", "TlsTest aClientWithoutCertificateIsRefusedWhereOneIsAskedFor"),
            entry("A store that asks", "OpenStoreTest itGoesOnAndSaysWhatThatMeansAtTheStart"),
            entry("Without TLS", "StoreUsageTest badUsageSaysWhatWasGivenAndWhatWasExpected"),
            entry("Over TLS", "StoreMembersTest whoHasAnotherNamesCertificateOfTheSameAuthorityIsNotListenedTo"),
            entry(
                    "The folder of a store",
                    "PrivateStoreTest whatAStoreWritesIsItsOwnersAndSoIsWhatAnEarlierVersionLeft"),
            entry("A secret file", "SecretFileTest aSecretThatOthersMayReadIsRefused"),
            entry("Old messages", "GossipTest whatIsPlayedAgainBringsNobodyBack"),
            entry("Fields by which", "SpellingsTest noSpellingOfAFieldThatIsNotTheClientsIsBelieved"),
            entry("Whatever a route refuses", "SpellingsTest noSpellingReachesWhatARouteRefusesOrDoesNotGive"),
            entry("Dots behind", "RequestPathTest dotsBehindEncodedSlashesDoNotLeadOutOfWhatARouteGivesOut"),
            entry("A field that a route", "TrailersTest whatARouteRemovesOrSetsInRequestsIsNoTrailerEither"),
            entry(
                    "An upstream connection",
                    "ConnectionBindingTest anAuthenticatedConnectionServesOnlyItsClientAndClosesWithIt"),
            entry("A forged", "PersistenceTest aForgedOrForeignCookieIsIgnoredAndReplaced"),
            entry(
                    "While the nodes' secret",
                    "SecretRotationTest noClientLosesItsEndpointAndNoNodeAnotherAlsoWhileOneIsWithoutTheStore"),
            entry("A node with `node.files`", "AllowedDirectoriesTest nothingElseIsEvenOpened"),
            entry("What was applied", "UnusualTextTest whatWasAppliedIsGotAndAppliedAgainTheSame"),
            entry("What somebody has", "DisplayTextTest textIsOneLineThatMovesNothingAndStaysAsItIs"),
            entry("Nothing that a client", "MetricsTest aScrapeGivesEveryListedMetricAndNoOther"));

    @Test
    void everyPromiseHasItsTest() throws IOException {
        List<String> promises = Files.readAllLines(Path.of("../docs/security.md")).stream()
                .dropWhile(line -> !line.equals("| promise |"))
                .skip(2)
                .toList();
        assertThat(promises).hasSameSizeAs(TESTS.entrySet());
        List<Path> sources = Modules.sources("src/test/java");
        for (Map.Entry<String, String> promised : TESTS.entrySet()) {
            assertThat(promises)
                    .filteredOn(line -> line.startsWith("| " + promised.getKey()))
                    .hasSize(1);
            String[] test = promised.getValue().split(" ", 2);
            assertThat(sources)
                    .as(promised.toString())
                    .filteredOn(file -> file.endsWith(test[0] + ".java"))
                    .anySatisfy(file -> assertThat(file).content().contains("void " + test[1] + "("));
        }
    }
}
