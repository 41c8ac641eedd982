package io.headgate.sandbox.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostFormatTest {
    @Test
    void everySpellingOfAnIpv6AddressGetsOnePairOfBrackets() {
        assertThat(HostFormat.withPort("[fd00::7]", 81)).isEqualTo("[fd00::7]:81");
        assertThat(HostFormat.withPort("fd00:0:0:0:0:0:0:7", 81)).isEqualTo("[fd00::7]:81");
        assertThat(HostFormat.withPort("0:0:0:0:0:0:0:1", 0)).isEqualTo("[::1]");
        assertThat(HostFormat.normalize("1:0:0:2:0:0:0:0")).isEqualTo("1:0:0:2::");
        assertThat(HostFormat.normalize("1:0:2:3:4:5:6:7")).isEqualTo("1:0:2:3:4:5:6:7");
    }

    @Test
    void namesAndIpv4AddressesStayAsTheyAre() {
        assertThat(HostFormat.withPort("pay.example", 443)).isEqualTo("pay.example:443");
        assertThat(HostFormat.withPort("10.0.0.1", 80)).isEqualTo("10.0.0.1:80");
    }
}
