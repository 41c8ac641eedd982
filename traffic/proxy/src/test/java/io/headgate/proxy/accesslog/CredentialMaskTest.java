package io.headgate.proxy.accesslog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CredentialMaskTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/orders/1207/items",
                "/users/7c9e6679-7425-40de-944b-e07fc1f90ae7",
                "/blog/how-to-configure-a-reverse-proxy",
                "/shop.v1.OrderService/ListShippingAddresses",
                "/api/list_shipping_addresses",
                "/shop;color=red;keyword=shoes",
                "/help/reset/how-to-choose-a-password"
            })
    void anOrdinaryPathStaysAsItIs(String path) {
        assertThat(CredentialMask.path(path)).isEqualTo(path);
    }

    @ParameterizedTest
    @CsvSource({
        "/services/T01/B02/x9KqLm2Zr8TbVw4NcYd7HsJe, /services/T01/B02/REDACTED",
        "/hooks/xQKqLmAZrBTbVwCNcYdDHsJe/run, /hooks/REDACTED/run",
        "/c;password=hunter2;a=1/x, /c;password=REDACTED;a=1/x",
        "/cart;jsessionid=node01x8k2.node0, /cart;jsessionid=REDACTED",
        "/password-reset/7c9e6679-7425-40de-944b-e07fc1f90ae7, /password-reset/REDACTED",
        "/t/eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.dBjftJeZ4CVP-mB92K27/x, /t/REDACTED/x",
        "/cart;jsessionid=0123456789ABCDEF0123456789ABCDEF, /cart;jsessionid=REDACTED",
        "/a\u001b[2J\u00ff b, /a%1B[2J%FF%20b"
    })
    void opaqueRunsAreMaskedAndOtherBytesEncoded(String path, String expected) {
        assertThat(CredentialMask.path(path)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "page=2&sort=name&flag&q=token, page=2&sort=name&flag&q=token",
        "keyword=a&author=b&zipcode=c&u=https://x.test/, keyword=a&author=b&zipcode=c&u=https://x.test/",
        "u=https://bob:abc@x.test/&v=ftp%3A%2F%2Fbob%3Aabc%40x, u=REDACTED&v=REDACTED",
        "q={\"password\":\"abc\"}&apikey=abc, q=REDACTED&apikey=REDACTED",
        "a=1&access_token=abc&b=2, a=1&access_token=REDACTED&b=2",
        "X-Amz-Signature=abc&AWSAccessKeyId=abc&sig=a=, X-Amz-Signature=REDACTED&AWSAccessKeyId=REDACTED&sig=REDACTED",
        "code=abc&Password=abc, code=REDACTED&Password=REDACTED",
        "next=%2Freset%3Ftoken%3Dabc, next=REDACTED",
        "a=1;token=abc, a=REDACTED",
        "%74enant=abc&tenants=2, %74enant=REDACTED&tenants=2",
        "t=sk_live_4eC39HqLyjWDarjtT1zdp7dc, t=REDACTED"
    })
    void credentialsInAQueryAreMasked(String query, String expected) {
        assertThat(CredentialMask.query(query, Set.of("tenant"))).isEqualTo(expected);
    }
}
