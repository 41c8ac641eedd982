package io.headgate.cli;

import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdLogin;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the store connection settings that options leave out, from environment variables or a {@linkplain
 * StoreContexts context}. A context supplies all of them, and applies if it is named or if neither options nor
 * variables give the endpoints.
 *
 * @param environment of the process
 * @param prefixes of variables, the one that counts more in front
 * @param contexts read if they are needed
 */
public record StoreDefaults(Map<String, String> environment, List<String> prefixes, Supplier<StoreContexts> contexts) {
    private static final List<StoreEndpoint> HERE = List.of(new StoreEndpoint("127.0.0.1", 2379, false));

    public StoreDefaults {
        prefixes = List.copyOf(prefixes);
    }

    /** What one source says of a store; null for what it does not say. */
    public record Said(
            @Nullable List<StoreEndpoint> endpoints,
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String user,
            @Nullable Path passwordFile) {
        private static Said of(StoreConnectionSettings store) {
            EtcdClientTls tls = Objects.requireNonNullElse(store.tls(), new EtcdClientTls(null, null, null));
            EtcdLogin login = store.login();
            return new Said(
                    store.endpoints(),
                    tls.authority(),
                    tls.certificate(),
                    tls.key(),
                    login == null ? null : login.user(),
                    login == null ? null : login.passwordFile());
        }

        /**
         * With what another one says where this says nothing. A key belongs to the certificate that it was named with.
         */
        private Said or(Said other) {
            return new Said(
                    endpoints == null ? other.endpoints : endpoints,
                    authority == null ? other.authority : authority,
                    certificate == null ? other.certificate : certificate,
                    certificate == null ? other.key : key,
                    user == null ? other.user : user,
                    passwordFile == null ? other.passwordFile : passwordFile);
        }
    }

    /**
     * Where it is.
     *
     * @param given by options
     * @param context by name; null: whichever is current
     * @throws IllegalArgumentException if a variable is invalid, or the login is incomplete or its file unusable
     * @throws io.headgate.configuration.error.ConfigRejectedException if there is no such context, or something is
     *     wrong with the file
     */
    public StoreConnectionSettings access(Said given, @Nullable String context) {
        Said said = given;
        StoreConnectionSettings selected = null;
        if (context != null) {
            selected = contexts.get().store(context);
        } else {
            for (String prefix : prefixes) {
                said = said.or(variables(prefix));
            }
            if (said.endpoints == null) {
                StoreContexts there = contexts.get();
                String current = there.current();
                selected = current == null ? null : there.store(current);
            }
        }
        boolean followsMembers = selected != null && selected.followsMembers() && said.endpoints == null;
        said = selected == null ? said : said.or(Said.of(selected));
        return new StoreConnectionSettings(
                said.endpoints == null ? HERE : said.endpoints,
                said.authority == null && said.certificate == null
                        ? null
                        : new EtcdClientTls(said.authority, said.certificate, said.key),
                StoreLoginOptions.login(said.user, said.passwordFile),
                followsMembers);
    }

    private Said variables(String prefix) {
        String endpoints = environment.getOrDefault(prefix + "ENDPOINTS", "");
        // The login has no ETCDCTL_ variables: those contain the password itself.
        String user = environment.getOrDefault(StoreLoginOptions.USER_VARIABLE, "");
        return new Said(
                endpoints.isEmpty()
                        ? null
                        : Arrays.stream(endpoints.split(",", -1))
                                .map(each -> endpoint(prefix, each.strip()))
                                .toList(),
                file(prefix + "CACERT"),
                file(prefix + "CERT"),
                file(prefix + "KEY"),
                user.isEmpty() ? null : user,
                file(StoreLoginOptions.PASSWORD_FILE_VARIABLE));
    }

    private static StoreEndpoint endpoint(String prefix, String text) {
        return StoreEndpoint.parse(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "$" + prefix + "ENDPOINTS: " + text + " (expected: " + StoreEndpoint.EXPECTED + ")"));
    }

    private @Nullable Path file(String variable) {
        String text = environment.getOrDefault(variable, "");
        return text.isEmpty() ? null : Path.of(text);
    }
}
