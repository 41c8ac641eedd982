package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CopyHbaConfTest {
    private static CopyHbaConf atWest(String file) {
        return CopyHbaConf.of(
                HbaComparisonTest.rules(file),
                HbaAddress.literal("10.0.2.5"),
                List.of(HbaAddress.literal("db-east.test"), HbaAddress.literal("10.0.1.5")));
    }

    @Test
    void onlyTheRulesForTheCopysOwnSiteApplyInTheirOrder() {
        CopyHbaConf access = atWest("""
                host all all 10.0.1.0/24 md5
                host all all db-east.test md5
                host all all 127.0.0.1/32 trust
                host billing shop 10.0.0.0/8 reject
                host all all 10.0.3.7/32 reject
                hostssl all +web-apps 10.0.3.0/24 scram-sha-256
                host all all all reject""");
        assertThat(access.text()).isEqualTo("""
                local all all trust
                host billing shop all reject
                hostssl all +"web-apps" all scram-sha-256
                host all all all reject
                """);
        assertThat(access.differences()).singleElement().asString().contains("line 6", "10.0.3.0/24");
    }

    @Test
    void methodsThatNeedAnotherServiceAreReplacedAndListed() {
        CopyHbaConf access = atWest("host all ann 10.0.2.0/24 ldap");
        assertThat(access.text()).endsWith("host all ann all trust\n");
        assertThat(access.differences()).containsExactly("line 1 uses trust instead of ldap");
    }
}
