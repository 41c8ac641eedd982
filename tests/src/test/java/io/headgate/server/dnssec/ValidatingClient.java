package io.headgate.server.dnssec;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.testkit.Await;
import io.headgate.testkit.dns.UnboundResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps resolving an existing and a missing name through an Unbound that trusts only the parent zone. Thread-safe. */
final class ValidatingClient implements AutoCloseable {
    private static final int AUTHENTIC_DATA = 0x20;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final UnboundResolver unbound;
    private final Thread thread;
    private final AtomicLong secure = new AtomicLong();
    private final AtomicLong insecure = new AtomicLong();
    private volatile boolean isClosed;

    ValidatingClient(Path directory, SigningKnot parent, InetSocketAddress... servers) throws Exception {
        unbound = UnboundResolver.builder()
                .stub("test.", parent.address)
                .stub("example.test.", servers)
                .trust("test. IN DS " + parent.ds())
                // Unbound would otherwise avoid a server that was restarted.
                .option("infra-host-ttl: 1")
                .start(directory);
        thread = Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        for (long round = 0; !isClosed; round++) {
            resolve(round % 2 == 0 ? DnssecNode.WWW : "missing-" + round + "." + DnssecNode.ZONE);
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    /** A failure counts only if Unbound logs it as one of validation, because tests stop servers on purpose. */
    private void resolve(String name) {
        DnsMessage response;
        try {
            response = DnsClient.DEFAULT.query(
                    unbound.address(), DnssecNode.query(name).withRecursion());
        } catch (IOException _) {
            return;
        }
        if (response.rcode() == 0 || response.rcode() == 3) {
            ((response.flags() & AUTHENTIC_DATA) == 0 ? insecure : secure).incrementAndGet();
        }
    }

    /** Waits for more secure answers than fit into a TTL, and checks that none so far was insecure or bogus. */
    void assertAlwaysSecure() throws Exception {
        awaitMore(secure);
        assertThat(insecure).as("insecure answers").hasValue(0);
    }

    /** Waits for insecure answers, and checks that none so far was bogus. */
    void assertInsecureButNeverBogus() throws Exception {
        awaitMore(insecure);
    }

    private void awaitMore(AtomicLong answers) throws Exception {
        long enough = answers.get() + 30;
        Await.until(Duration.ofMinutes(2), () -> "more answers: " + unbound.log(), () -> {
            assertThat(unbound.log()).doesNotContain("validation failure");
            return answers.get() >= enough;
        });
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        unbound.close();
    }
}
