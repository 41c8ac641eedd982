package io.headgate.certificates.order;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.Secret;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins version 1 of the stored entries, which every later release must still read. */
class EntryCodecTest {
    private static final String TIME = "\"2030-01-01T00:00:00Z\"";
    private static final String FAILURE = """
            {"count":2,"rejections":1,"message":"m","advice":"a","time":T,"retryAt":T,"retryAfter":T,\
            "challenge":"HTTP_01"}""";

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            certificates/n    | "caId":"c","issued":{"chainPem":"p","serial":"1","notBefore":T,"notAfter":T},\
            "obtainedAt":T,"revoked":false
            renewal-info/n    | "serial":"1","suggestion":{"start":T,"end":T,"renewAt":T},"nextCheck":T
            orders/n          | "replaces":"1","caId":"c","settings":"s","updatedAt":T,"requested":true,"failure":F,\
            "attempt":{"id":"i","account":"a","url":"u",\
            "challenge":{"type":"DNS_01","name":"n","url":"u","token":"t","keyAuthorization":"k"}}
            on-demand/n       | "time":T
            requests/renew/n  | "serial":null,"time":T
            requests/revoke/n | "serial":"1","reason":"KEY_COMPROMISE","time":T,"failure":F
            accounts/d        | "caId":"c","url":null
            outages/d         | "failures":1,"until":T,"message":"m","advice":"a"
            limits/d/orders   | "uses":[{"id":"i","expires":T}]
            """)
    void anEntryIsReadAndWrittenUnchanged(String key, String fields) {
        String json = "{\"version\":1," + fields.replace(":F", ":" + FAILURE).replace(":T", ":" + TIME) + "}";
        EntryCodec.Decoded decoded =
                EntryCodec.decode(requireNonNull(EntryType.of(key)), key, new Entry(json, new Secret("key")));
        assertThat(decoded)
                .isInstanceOfSatisfying(
                        EntryCodec.Decoded.Value.class,
                        found -> assertThat(EntryCodec.encode(found.value())).isEqualTo(json));
    }

    /** Another digest would lose the accounts and the ledgers. */
    @Test
    void digestsAreStable() {
        assertThat(Digests.of("a", "b")).isEqualTo("7e18f737311b2dc3b2f269dd");
    }
}
