package io.headgate.proxy.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

/** Checks the Host and {@code :authority} values of a health check that has no configured host. */
class ProbeAuthorityTest {
    private static String authority(InetAddress address) {
        return ConnectionProbe.authority(new InetSocketAddress(address, 9000));
    }

    @Test
    void anAddressIsWrittenAsPeopleWriteIt() throws Exception {
        assertThat(authority(InetAddress.ofLiteral("10.0.1.10"))).isEqualTo("10.0.1.10:9000");
        assertThat(authority(InetAddress.ofLiteral("0:0:0:0:0:0:0:1"))).isEqualTo("[::1]:9000");
        assertThat(authority(InetAddress.ofLiteral("2001:db8::a:0:0:1"))).isEqualTo("[2001:db8::a:0:0:1]:9000");
    }

    @Test
    void aZoneIsNoConcernOfTheEndpoints() throws Exception {
        byte[] linkLocal = InetAddress.ofLiteral("fe80::1").getAddress();
        assertThat(authority(Inet6Address.getByAddress(null, linkLocal, /* scope_id= */ 3)))
                .isEqualTo("[fe80::1]:9000");
    }

    @Test
    void aNameStaysAName() throws UnknownHostException {
        byte[] address = InetAddress.ofLiteral("2001:db8::1").getAddress();
        assertThat(authority(InetAddress.getByAddress("app.internal", address))).isEqualTo("app.internal:9000");
    }
}
