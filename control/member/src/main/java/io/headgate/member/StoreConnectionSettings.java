package io.headgate.member;

import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdLogin;
import io.headgate.etcd.EtcdStore;
import io.headgate.etcd.RemoteEventStore;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.pki.CertificateText;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.FileReloader;
import io.headgate.store.auth.AuthPrincipal;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints, TLS files and login for connecting to a store, Headgate's or etcd's.
 *
 * @param endpoints where its members serve clients; at least one
 * @param tls null: plain text, unless an endpoint says otherwise
 * @param login null: anonymous, or the user that the client certificate names
 * @param followsMembers whether the endpoints are those that an enrolled machine has learnt of, which change
 */
public record StoreConnectionSettings(
        List<StoreEndpoint> endpoints,
        @Nullable EtcdClientTls tls,
        @Nullable EtcdLogin login,
        boolean followsMembers) implements StoreAddress {
    private static final EtcdClientTls TRUSTING_THE_SYSTEM = new EtcdClientTls(null, null, null);

    public StoreConnectionSettings {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("endpoints: none (expected: at least one)");
        }
    }

    /** Settings with fixed endpoints. */
    public StoreConnectionSettings(
            List<StoreEndpoint> endpoints, @Nullable EtcdClientTls tls, @Nullable EtcdLogin login) {
        this(endpoints, tls, login, /* followsMembers= */ false);
    }

    /** Settings without a login. */
    public StoreConnectionSettings(List<StoreEndpoint> endpoints, @Nullable EtcdClientTls tls) {
        this(endpoints, tls, /* login= */ null);
    }

    /** Returns these settings with another login. */
    public StoreConnectionSettings withLogin(@Nullable EtcdLogin other) {
        return new StoreConnectionSettings(endpoints, tls, other, followsMembers);
    }

    /** Returns the members that an enrolled machine has learnt of; none for any other certificate. */
    public static List<StoreEndpoint> knownMembers(@Nullable MachineCredentials credentials) {
        try {
            return credentials == null
                    ? List.of()
                    : credentials.members().stream()
                            .flatMap(each -> StoreEndpoint.parse(each).stream())
                            .toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Returns these settings with the members that are known now. Reads a file if they {@link #followsMembers}. */
    public StoreConnectionSettings current() {
        List<StoreEndpoint> known = knownMembers(followsMembers ? credentials() : null);
        return known.isEmpty() ? this : new StoreConnectionSettings(known, tls, login, followsMembers);
    }

    /** Keeps {@link #current} until the result is closed. The listener gets its first value, and each later one. */
    public FileReloader<StoreConnectionSettings> follow(Consumer<StoreConnectionSettings> listener) throws IOException {
        MachineCredentials credentials = followsMembers ? credentials() : null;
        return FileReloader.of(credentials == null ? List.of() : List.of(credentials.membersFile()), () -> {
            StoreConnectionSettings now = current();
            listener.accept(now);
            return now;
        });
    }

    /** Returns the credentials from {@code headgate cluster init} or {@code join}, or null for any others. */
    public @Nullable MachineCredentials credentials() {
        return tls == null ? null : MachineCredentials.of(tls.certificate());
    }

    /** Whether TLS is spoken with all of them. */
    public boolean isTls() {
        return tls != null || endpoints.stream().anyMatch(StoreEndpoint::isTls);
    }

    /**
     * Connects to one member, when it is asked something.
     *
     * @throws IOException if a file of {@code tls} is not what it should be
     */
    public EtcdConnection connection(StoreEndpoint endpoint) throws IOException {
        return EtcdConnection.to(
                endpoint.host(), endpoint.port(), tls == null && endpoint.isTls() ? TRUSTING_THE_SYSTEM : tls, login);
    }

    @Override
    public @Nullable String leaderless() {
        return QuorumDiagnosis.of(current());
    }

    @Override
    public List<Duration> memberClocks(Duration timeout) {
        return MemberClocks.read(current(), timeout);
    }

    @Override
    public EtcdStore connect(Duration timeout) throws IOException {
        var shared = new SharedStoreClient(this);
        try {
            return shared.client().open(timeout, shared::close);
        } catch (IOException | RuntimeException failed) {
            shared.close();
            throw failed;
        }
    }

    List<URI> urls() {
        String scheme = isTls() ? "https://" : "http://";
        return endpoints.stream().map(endpoint -> URI.create(scheme + endpoint)).toList();
    }

    @Nullable
    EtcdClientTls effectiveTls() {
        return isTls() && tls == null ? TRUSTING_THE_SYSTEM : tls;
    }

    /** Returns a client of the event store, which connects at its first request. */
    public RemoteEventStore connectEvents(Duration timeout) {
        return new RemoteEventStore(
                endpoints.stream()
                        .map(endpoint -> new EventEndpoint(this, endpoint))
                        .toList(),
                timeout);
    }

    private record EventEndpoint(StoreConnectionSettings settings, StoreEndpoint endpoint)
            implements RemoteEventStore.Endpoint {
        @Override
        public EtcdConnection connect() throws IOException {
            return settings.connection(new StoreEndpoint(endpoint.host(), endpoint.port(), settings.isTls()));
        }

        @Override
        public String toString() {
            return endpoint.toString();
        }
    }

    /**
     * Returns the client as a member in this process would identify it over the network. The password needs no check,
     * because the process has the member's data anyway.
     */
    public AuthPrincipal localPrincipal() {
        if (login != null) {
            return new AuthPrincipal.CertificateHolder(login.user());
        }
        if (tls == null || tls.certificate() == null) {
            return AuthPrincipal.ANONYMOUS;
        }
        try {
            return new AuthPrincipal.CertificateHolder(new CertificateText(
                            CertifiedKey.read(tls.certificate(), tls.key()).leaf())
                    .commonName());
        } catch (IOException _) {
            // With authentication enabled, requests then use the network, which reports the file.
            return AuthPrincipal.ANONYMOUS;
        }
    }

    @Override
    public String toString() {
        return String.join(", ", endpoints.stream().map(StoreEndpoint::toString).toList());
    }
}
