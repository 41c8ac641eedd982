package io.headgate.fleet.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.Tokens;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TokenParcelTest {
    /** Key 1 has 1 token, key 2 has 2, and so on; all other keys have 1000. */
    private static Tokens usedBy(int keys) {
        return Tokens.of(1000, LongStream.rangeClosed(1, keys), key -> (double) key);
    }

    @Test
    void aParcelWithinTheKeyLimitLosesNothing() {
        TokenParcel parcel = TokenParcel.of(usedBy(TokenParcel.MAX_KEYS));

        assertThat(parcel.others()).isEqualTo(1000);
        assertThat(parcel.tokens().get(TokenParcel.MAX_KEYS)).isEqualTo(TokenParcel.MAX_KEYS);
    }

    @Test
    void aParcelOverTheKeyLimitLowersTheDefaultSoThatNoKeyGains() {
        TokenParcel parcel = TokenParcel.of(usedBy(800));

        assertThat(parcel.keys()).hasSize(TokenParcel.MAX_KEYS);
        Tokens delivered = parcel.tokens();
        assertThat(LongStream.rangeClosed(1, 800))
                .allMatch(key -> delivered.get(key) == Math.min(key, TokenParcel.MAX_KEYS + 1));
    }
}
