package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import org.junit.jupiter.api.Test;

class ClientPingsTest {
    @Test
    void theClientPingsOnlyAsTheServerPermits() {
        ClientBuilder settings = EtcdStore.withPermittedPings(Client.builder());

        assertThat(settings.keepaliveWithoutCalls()).isFalse();
        assertThat(settings.keepaliveTime()).isGreaterThan(EtcdLimits.CLIENT_PING_LEAST);
    }
}
