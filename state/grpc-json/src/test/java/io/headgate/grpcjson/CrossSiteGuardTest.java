package io.headgate.grpcjson;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CrossSiteGuardTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://evil.example", "https://evil.example:2379", "http://localhost:8080", "null", ""})
    void aPageFromElsewhereIsRefused(String origin) {
        for (boolean isLoopback : List.of(true, false)) {
            assertThat(CrossSiteGuard.refusal(request("localhost:2379", origin), isLoopback))
                    .contains("origin: " + origin);
        }
    }

    @Test
    void whoIsNoPageOrIsAtTheServersOwnAddressIsNot() {
        assertThat(CrossSiteGuard.refusal(request("10.0.0.1:2379", null), /* isLoopback= */ false))
                .isNull();
        assertThat(CrossSiteGuard.refusal(
                        request("db.example:2379", "https://DB.example:2379"), /* isLoopback= */ false))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LocalHost:2379",
                "a.localhost:1",
                "127.0.0.1",
                "127.1.2.3:2379",
                "[::1]:2379",
                "[::1]"
            })
    void loopbackIsAskedForByItsOwnNames(String host) {
        assertThat(CrossSiteGuard.refusal(request(host, null), /* isLoopback= */ true))
                .isNull();
    }

    /** As a page makes a browser do whose name was changed to stand for 127.0.0.1 after it was loaded. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example:2379",
                "evil.example",
                "127.0.0.1.evil.example",
                "localhost.evil.example:80",
                "10.0.0.1",
                "[::2]:1",
                ":80",
                ""
            })
    void anyOtherNameIsRefusedThere(String host) {
        assertThat(CrossSiteGuard.refusal(request(host, "http://" + host), /* isLoopback= */ true))
                .isEqualTo("headgate: host: " + host + " (expected: localhost or a loopback address)");
    }

    private static HttpRequest request(String host, @Nullable String origin) {
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v3/kv/put");
        request.headers().set(HttpHeaderNames.HOST, host);
        if (origin != null) {
            request.headers().set(HttpHeaderNames.ORIGIN, origin);
        }
        return request;
    }
}
