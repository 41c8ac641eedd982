package io.headgate.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.store.auth.AuthPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientCertificateNamesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"CN=app,O=team | app", "O=a\\,CN=root,CN=app | app", "CN=app,CN=root | app", "O=root |", "CN= |"})
    void onlyTheCommonNameNamesAUser(String subject, @Nullable String user) {
        assertThat(ClientCertificateNames.principalOf(subject))
                .isEqualTo(user == null ? AuthPrincipal.ANONYMOUS : new AuthPrincipal.CertificateHolder(user));
    }
}
