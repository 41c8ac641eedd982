package io.headgate.drill.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SiteCheckTest {
    private static final String HEAD = "HTTP/1.1 200 OK\r\nDate: Tue, 01 Jan 2030 08:00:00 GMT\r\n";

    @Test
    void theAgeOfACachedResponseIsNoClockSkew() {
        assertThat(SiteCheck.serverTime(HEAD + "\r\n")).isEqualTo("2030-01-01T08:00:00Z");
        assertThat(SiteCheck.serverTime(HEAD + "age: 3600\r\n\r\n")).isEqualTo("2030-01-01T09:00:00Z");
        assertThat(SiteCheck.serverTime(HEAD + "Age: old\r\n\r\n")).isEqualTo("2030-01-01T08:00:00Z");
    }
}
