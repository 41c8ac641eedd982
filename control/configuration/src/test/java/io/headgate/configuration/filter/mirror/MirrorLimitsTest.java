package io.headgate.configuration.filter.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.RouteTestbed;
import io.headgate.proxy.filter.MirrorOutcome;
import io.headgate.testkit.Await;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the bounds on what a mirror that does not respond can cost a node. */
@Tag("slow")
final class MirrorLimitsTest {
    private static final int MAX_COPIES = 1_024;
    /** With their heads, this many of the largest bodies fit into 32 MiB. */
    private static final int MAX_LARGE_COPIES = 31;

    private static final String LARGE = "x".repeat(1 << 20);

    @AutoClose
    private final RouteTestbed bed = new RouteTestbed(Version.HTTP_1_1);

    MirrorLimitsTest() throws Exception {}

    /** The completed copy must return its share, or the tests reach the limits one request early. */
    @BeforeEach
    void completeOneCopy() throws Exception {
        bed.serve("""
                routes:
                  - { name: stuck, match: { path: /stuck }, pool: app, mirror: stuck }
                  - { name: healthy, pool: app, mirror: shadow }
                """);
        send("/", LARGE, 1);
        Await.until("the copy", () -> bed.count("healthy", MirrorOutcome.COMPLETED) == 1);
    }

    /** Sends HEAD, so that the endpoint does not echo the body. */
    private void send(String path, String body, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            assertThat(bed.send("HEAD", path, BodyPublishers.ofString(body)).statusCode())
                    .isEqualTo(200);
        }
    }

    @Tag("exhaustive")
    @Test
    void requestsBeyondTheNumberOfCopiesInFlightAreNotCopied() throws Exception {
        send("/stuck", "", MAX_COPIES);
        assertThat(bed.count("stuck", MirrorOutcome.SKIPPED)).isZero();

        send("/stuck", "", 1);
        assertThat(bed.count("stuck", MirrorOutcome.SKIPPED)).isEqualTo(1);
    }

    @Test
    void bodiesBeyondTheMemoryForCopiesAreNotCopied() throws Exception {
        send("/stuck", LARGE, MAX_LARGE_COPIES);
        assertThat(bed.count("stuck", MirrorOutcome.SKIPPED)).isZero();

        send("/stuck", LARGE, 1);
        send("/stuck", "small", 1);
        assertThat(bed.count("stuck", MirrorOutcome.SKIPPED)).isEqualTo(1);
    }

    @Tag("exhaustive")
    @Timeout(180)
    @Test
    void copiesWithoutAResponseTimeOutAndFreeTheirMemory() throws Exception {
        send("/stuck", LARGE, MAX_LARGE_COPIES);

        Await.until(
                Duration.ofMinutes(2),
                () -> "the copies to time out",
                () -> bed.count("stuck", MirrorOutcome.FAILED) == MAX_LARGE_COPIES);

        send("/", LARGE, 1);
        Await.until("the next copy", () -> bed.count("healthy", MirrorOutcome.COMPLETED) == 2);
    }
}
