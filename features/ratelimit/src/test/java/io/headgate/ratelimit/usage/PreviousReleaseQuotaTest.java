package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.TestLevel;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shares a log with the code of a release without an inbox, whose built checkout {@code -Dheadgate.previous} names. */
@Tag("exhaustive")
@EnabledIfSystemProperty(named = "headgate.previous", matches = ".+")
class PreviousReleaseQuotaTest {
    @Test
    void bothReleasesCountExactlyOnceUnderFaults() throws IOException {
        try (URLClassLoader release = load()) {
            UsageSimulationTest.searchWithInbox(
                    TestLevel.cases(100),
                    (storage, number) -> number % 3 == 0
                            ? new PreviousUsageProcess(release, storage, number)
                            : new UsageProcess(storage, number, /* crowdSize= */ 2));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 10, 19})
    void twentyNodesShareAQuotaDuringAnUpgrade(int upgraded) throws IOException {
        try (URLClassLoader release = load();
                var fleet = new TimedUsageFleet(
                        20,
                        /* keys= */ 100,
                        (storage, number) -> number <= upgraded
                                ? new UsageProcess(storage, number)
                                : new PreviousUsageProcess(release, storage, number))) {
            fleet.serve(15);
            fleet.rest(4);
            assertThat(fleet.aggregator().storage().lastSumNanos).isPositive();
            assertThat(fleet.excessSeconds()).isLessThanOrEqualTo(QuotaScaleTest.BOUND_SECONDS);
            // With more older nodes, conflicts at the head delay single batches, as they do before the upgrade.
            if (upgraded >= 10) {
                QuotaScaleTest.assertBounds(fleet);
            }
            fleet.assertEveryRequestIsCountedOnce();
        }
    }

    private static URLClassLoader load() throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files =
                Files.list(Path.of(System.getProperty("headgate.previous"), "server/target/headgate/lib"))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
