package io.headgate.proxy.resolve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.dns.wire.ServiceQuery;
import io.headgate.dns.wire.ServiceQuery.ServiceRecord;
import io.headgate.proxy.resolve.ServiceLookup.Result;
import io.headgate.proxy.testing.LoopbackDnsServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests lookups of SRV records against responses that dnsjava encodes. */
final class ServiceLookupTest {
    private static final List<String> MANY =
            IntStream.range(0, 100).mapToObj(i -> "0 1 80 pod-" + i + ".test.").toList();

    @AutoClose
    private final LoopbackDnsServer server = new LoopbackDnsServer();

    ServiceLookupTest() throws IOException {}

    private Result find(String name) {
        return ServiceLookup.find(name, ResolvConf.parse("nameserver 127.0.0.1\nsearch test\n"), server.port());
    }

    @Test
    void recordsAreFoundThroughTheSearchListAndOnlyHostNamesCount() throws IOException {
        server.serves("_http._tcp.test", List.of("10 65535 8080 Api.test.", "0 0 0 .", "1 1 80 a\\013\\010b.test."));
        assertThat(find("_http._tcp"))
                .isEqualTo(new Result.Definite(
                        List.of(new ServiceRecord(10, 65_535, 8080, "api.test"), new ServiceRecord(0, 0, 0, "")),
                        Duration.ofSeconds(9)));
    }

    @Test
    void aMissingNameIsDefiniteAndAServerFailureIsNot() {
        assertThat(find("missing")).isEqualTo(new Result.Definite(List.of(), Duration.ZERO));
        server.turns(LoopbackDnsServer.Mood.CANNOT_SAY);
        assertThat(find("missing")).isEqualTo(new Result.Inconclusive("DNS server 127.0.0.1 returned error code 2"));
    }

    @Test
    void aLargeResponseNeedsTcpAndIsNeverUsedInPart() throws IOException {
        server.serves("many.test", MANY);
        server.serves("few.test", MANY.subList(0, 2));
        assertThat(((Result.Definite) find("many")).records()).hasSameSizeAs(MANY);

        server.refuseTcp();
        assertThat(((Result.Definite) find("few")).records()).hasSize(2);
        assertThat(find("many")).isInstanceOf(Result.Inconclusive.class);
    }

    /** The name {@code a} is at offset 0x0c, and the target at 0x25. */
    private static byte[] response(String target) {
        return HexFormat.of()
                .parseHex("000181800001000100000000" + "01610000210001" + "c00c0021000100000009000a000000010050"
                        + target);
    }

    @Test
    void pointersAreFollowedAndMalformedResponsesRejected() throws IOException {
        var query = new ServiceQuery((short) 1, "a");
        byte[] valid = response("0162c00c");
        assertThat(query.read(valid, valid.length))
                .isEqualTo(new ServiceQuery.Response.Records(List.of(new ServiceRecord(0, 1, 80, "b.a")), 9));
        for (byte[] invalid : List.of(response("c0250000"), response("0162ffff"), Arrays.copyOf(valid, 39))) {
            assertThatIOException().isThrownBy(() -> query.read(invalid, invalid.length));
        }
    }
}
