package io.headgate.proxy.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ConnectionIdsTest {
    private static final long ROUTE = ConnectionIds.route(-7, -9);
    private static final InetSocketAddress CLIENT = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 5000);
    private static final byte[] ORIGINAL = {1, 2, 3, 4, 5, 6, 7, 8};

    private static ConnectionIds withKey(int fill) throws GeneralSecurityException {
        var key = new byte[32];
        Arrays.fill(key, (byte) fill);
        return new ConnectionIds(key);
    }

    private static long routeOf(ConnectionIds ids, byte[] id) {
        return ids.route(Unpooled.wrappedBuffer(id), 0);
    }

    private static LongHeader initial(byte[] destination, byte[] token) {
        return new LongHeader(LongHeader.VERSION_1, destination, new byte[0], token, 1, 1);
    }

    @Test
    void everyIdOfAConnectionDiffersAndLeadsToItInAnyProcessWithTheKey() throws Exception {
        ConnectionIds ids = withKey(1);
        byte[] first = ids.issue(ROUTE);
        byte[] second = ids.issue(ROUTE);

        assertThat(Arrays.mismatch(first, second)).isZero();
        assertThat(routeOf(withKey(1), first))
                .isEqualTo(routeOf(withKey(1), second))
                .isEqualTo(ROUTE);
        assertThat(ConnectionIds.endpointOf(ROUTE)).isEqualTo(-7);
        assertThat(ConnectionIds.connectionOf(ROUTE)).isEqualTo(-9);
        assertThat(routeOf(withKey(2), first)).isEqualTo(ConnectionIds.FOREIGN);
    }

    @Test
    void aChangedIdLeadsNowhere() throws Exception {
        ConnectionIds ids = withKey(1);
        for (int bit = 0; bit < 8 * ConnectionIds.ID_BYTES; bit++) {
            byte[] id = ids.issue(ROUTE);
            id[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(routeOf(ids, id)).isEqualTo(ConnectionIds.FOREIGN);
        }
    }

    @Test
    void aResetTokenDependsOnTheIdAndTheKey() throws Exception {
        byte[] id = withKey(1).issue(ROUTE);

        assertThat(withKey(1).resetToken(ByteBuffer.wrap(id)))
                .isEqualTo(withKey(1).resetToken(ByteBuffer.wrap(id)))
                .isNotEqualTo(withKey(2).resetToken(ByteBuffer.wrap(id)))
                .isNotEqualTo(withKey(1).resetToken(ByteBuffer.wrap(withKey(1).issue(ROUTE + 1))));
    }

    @Test
    void aRetryTokenProvesOneAddressForOneIdForHalfAMinute() throws Exception {
        ConnectionIds ids = withKey(1);
        byte[] id = ids.issue(ROUTE);
        byte[] token = ids.retryToken(CLIENT, id, ORIGINAL, /* nowMillis= */ 0);
        var elsewhere = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), CLIENT.getPort());

        assertThat(Arrays.copyOfRange(token, ConnectionIds.ORIGINAL_ID_AT, token.length))
                .isEqualTo(ORIGINAL);
        assertThat(ids.isValidated(initial(id, token), CLIENT, 29_999)).isTrue();
        assertThat(ids.isValidated(initial(id, token), CLIENT, 30_000)).isFalse();
        assertThat(ids.isValidated(initial(id, token), elsewhere, 0)).isFalse();
        assertThat(ids.isValidated(initial(ids.issue(ROUTE), token), CLIENT, 0)).isFalse();
        assertThat(withKey(2).isValidated(initial(id, token), CLIENT, 0)).isFalse();
        for (int i = 0; i < token.length; i++) {
            byte[] changed = token.clone();
            changed[i] ^= 1;
            assertThat(ids.isValidated(initial(id, changed), CLIENT, 0)).isFalse();
            assertThat(ids.isValidated(initial(id, Arrays.copyOf(token, i)), CLIENT, 0))
                    .isFalse();
        }
    }
}
