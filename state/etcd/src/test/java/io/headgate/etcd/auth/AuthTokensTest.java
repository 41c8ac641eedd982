package io.headgate.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthUser;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthTokensTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000);
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Instant EXPIRY = NOW.plusSeconds(1);

    private final AuthSecret key = AuthTokens.newKey();
    private final String token =
            AuthTokens.sign(key, new AuthUser("zoë", AuthSecret.NONE, /* noPassword= */ false, 5, List.of()), EXPIRY);

    @Test
    void aTokenNamesItsUserUntilItExpires() {
        assertThat(AuthTokens.verify(key, token, NOW, TTL)).isEqualTo(new AuthPrincipal.TokenHolder("zoë", 5));
        assertThat(AuthTokens.verify(key, token, EXPIRY, TTL)).isEqualTo(AuthPrincipal.INVALID_TOKEN);
    }

    @Test
    void aTokenFromAClockThatWasAheadIsInvalid() {
        assertThat(AuthTokens.verify(key, token, NOW.minus(Duration.ofDays(2)), TTL))
                .isEqualTo(AuthPrincipal.INVALID_TOKEN);
        assertThat(AuthTokens.verify(key, token, NOW.minus(Duration.ofDays(1)), TTL))
                .isEqualTo(new AuthPrincipal.TokenHolder("zoë", 5));
    }

    @Test
    void aTokenNeedsItsKey() {
        assertThat(AuthTokens.verify(AuthTokens.newKey(), token, NOW, TTL)).isEqualTo(AuthPrincipal.INVALID_TOKEN);
        assertThat(AuthTokens.verify(AuthSecret.NONE, token, NOW, TTL)).isEqualTo(AuthPrincipal.INVALID_TOKEN);
    }

    @Test
    void everyChangedOrTruncatedTokenIsInvalid() {
        byte[] bytes = Base64.getUrlDecoder().decode(token);
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            for (byte[] forged : List.of(changed, Arrays.copyOf(bytes, i))) {
                assertThat(AuthTokens.verify(key, Base64.getUrlEncoder().encodeToString(forged), NOW, TTL))
                        .isEqualTo(AuthPrincipal.INVALID_TOKEN);
            }
        }
    }
}
