package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.haproxy.syntax.KeywordOptions.Option;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.tls.CertifiedNames;
import io.headgate.importer.tls.ClientAuthSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a {@code bind} line, and the client certificates that it verifies. A line of a {@code crt-list}
 * can have its own policy. The listener gets the policy of the default certificate, and each server name with another
 * one needs a host. Confined to one import.
 */
final class BindCertificates {
    /** Files that HAProxy loads together with the certificate of the same name. */
    private static final Pattern COMPANION = Pattern.compile(".*\\.(key|ocsp|issuer|sctl)");

    /** A file, options in brackets, and server names. */
    private static final Pattern LIST_LINE = Pattern.compile("([^\\s\\[]*)\\s*(?:\\[([^]]*)])?(.*)", Pattern.DOTALL);

    /** @param names the filters of a {@code crt-list}; without them, the names in the file apply */
    private record Served(
            Path file, List<String> names, @Nullable ClientAuthSettings policy) {}

    private final HaproxyFile file;
    private final BindAddress address;
    private final List<Served> served = new ArrayList<>();
    private final Map<String, Optional<ClientAuthSettings>> exceptions = new LinkedHashMap<>();
    private final Map<Path, Path> keys = new HashMap<>();
    private final @Nullable ClientAuthSettings policy;
    private @Nullable String obstacle;
    private boolean readsDirectory;

    BindCertificates(HaproxyFile file, BindAddress address) {
        this.file = file;
        this.address = address;
        KeywordOptions options = address.options();
        ClientAuthSettings ofBind = address.isTls() ? policyOf(options) : null;
        for (Option option : address.isTls() ? options.options() : List.<Option>of()) {
            if (option.name().matches("crt|default-crt")) {
                add(option.value(), List.of(), ofBind);
            } else if (option.name().equals("crt-list")) {
                file.lines(option.value(), option.line())
                        .ifPresentOrElse(
                                lines -> lines.forEach(this::addListed),
                                () -> obstacle = option.value() + " is not on this machine, and may require client"
                                        + " certificates. Copy it here and import again.");
            }
        }
        policy = served.isEmpty() || options.has("default-crt")
                ? ofBind
                : served.getFirst().policy();
        served.stream().filter(each -> !Objects.equals(each.policy(), policy)).forEach(this::addExceptions);
        served.stream().filter(each -> Objects.equals(each.policy(), policy)).forEach(this::rejectIfExcepted);
    }

    private void addListed(String line) {
        Matcher parts = LIST_LINE.matcher(line);
        if (parts.matches()) {
            var own = new HaproxyDirective(
                    words(Objects.requireNonNullElse(parts.group(2), "")),
                    address.line().entry());
            KeywordOptions options = KeywordOptions.of(own, 0, BindAddress.WITH_VALUE);
            if (options.options().stream().anyMatch(option -> option.name().matches("ciphers.*|curves|ssl-m.*"))) {
                own.entry().differs("Ciphers, curves and versions in the crt-list are ignored.");
            }
            add(
                    parts.group(1),
                    words(parts.group(3).toLowerCase(Locale.ROOT)),
                    policyOf(address.options().then(options)));
        }
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    }

    private void add(String name, List<String> names, @Nullable ClientAuthSettings its) {
        Path path = stored(name).orElseGet(() -> file.path("crt-base", name, address.line()));
        List<Path> files = List.of(path);
        if (name.endsWith("/") || Files.isDirectory(path)) {
            readsDirectory = true;
            files = file.files().find(path, "*", address.line().entry().at()).stream()
                    .filter(found -> !COMPANION.matcher(found.toString()).matches())
                    .toList();
        }
        files.forEach(each -> served.add(new Served(each, names, its)));
    }

    /** Returns the file of a certificate in a {@code crt-store}, such as {@code @web/site}, and notes its key. */
    private Optional<Path> stored(String reference) {
        for (HaproxySection store : file.sections("crt-store")) {
            for (HaproxyDirective load : store.all("load")) {
                var options = KeywordOptions.of(load, 1, Pattern.compile(".*"));
                String prefix = "@" + store.name() + "/";
                String crt = options.value("crt");
                if (reference.equals(prefix + options.value("alias"))
                        || reference.equals(prefix + crt)
                        || (store.name().isEmpty() && reference.equals(crt))) {
                    store.header().entry().translated();
                    options.account(Pattern.compile("crt|key|alias|ocsp|ocsp-update|issuer|sctl"));
                    options.reportIgnored(Pattern.compile("ocsp|ocsp-update|sctl"));
                    Path path = inStore(store, "crt-base", crt, load);
                    options.get("key").ifPresent(key -> keys.put(path, inStore(store, "key-base", key.value(), load)));
                    return Optional.of(path);
                }
            }
        }
        return Optional.empty();
    }

    private Path inStore(HaproxySection store, String base, String name, HaproxyDirective load) {
        return store.use(base)
                .map(line -> file.path(name.startsWith("/") ? name : line.word(1) + "/" + name, load))
                .orElseGet(() -> file.path(base, name, load));
    }

    private @Nullable ClientAuthSettings policyOf(KeywordOptions options) {
        if (!options.value("verify").matches("optional|required")) {
            return null;
        }
        String ca = options.has("ca-file") ? options.value("ca-file") : options.value("ca-verify-file");
        if (ca.isEmpty() || ca.startsWith("@")) {
            obstacle = "Headgate verifies clients against a PEM file of CAs. Name one with ca-file.";
            return null;
        }
        if (options.has("ca-file") && options.has("ca-verify-file")) {
            address.line().entry().differs("Headgate trusts only the CAs in ca-file. Append those of ca-verify-file.");
        }
        return new ClientAuthSettings(
                caPath(ca),
                options.has("crl-file") ? caPath(options.value("crl-file")) : null,
                /* verifyDepth= */ null,
                /* isRequired= */ options.value("verify").equals("required"));
    }

    private String caPath(String name) {
        return file.path("ca-base", name, address.line()).toString();
    }

    private static List<String> namesOf(Served certificate) {
        return certificate.names().isEmpty()
                ? CertifiedNames.inFile(certificate.file().toString())
                : certificate.names();
    }

    /** A wildcard host matches more names than HAProxy's filter, so it must not relax the listener's policy. */
    private void addExceptions(Served certificate) {
        List<String> names = namesOf(certificate);
        Optional<ClientAuthSettings> its = Optional.ofNullable(certificate.policy());
        boolean areHosts = names.stream()
                .allMatch(name -> TextRule.HOST.accepts(policy == null ? name.replaceFirst("^\\*\\.", "") : name));
        if (names.isEmpty() || !areHosts) {
            obstacle = "The verify settings of " + certificate.file() + " differ from those of the first certificate."
                    + " List its exact server names in the crt-list.";
            return;
        }
        for (String name : names) {
            if (!exceptions.computeIfAbsent(name, _ -> its).equals(its)) {
                rejectAmbiguous(name);
            }
        }
    }

    /** Handles a certificate with the listener's policy whose names an exception also matches. */
    private void rejectIfExcepted(Served certificate) {
        for (String name : exceptions.isEmpty() ? List.<String>of() : namesOf(certificate)) {
            if (exceptions.containsKey(name) && !exceptions.get(name).equals(Optional.ofNullable(policy))) {
                rejectAmbiguous(name);
            } else if (TextRule.HOST.accepts(name) && exceptions.containsKey(name.replaceFirst("^[^.]*", "*"))) {
                exceptions.put(name, Optional.ofNullable(policy));
            }
        }
    }

    private void rejectAmbiguous(String name) {
        obstacle = name + " has several certificates with different verify settings. Give them the same.";
    }

    /** Adds {@code certificates} and {@code tls.client-auth} to a listener. */
    void addTo(OutputMap listener) {
        served.stream()
                .map(Served::file)
                .distinct()
                .forEach(path -> listener.add(
                        "certificates",
                        keys.containsKey(path)
                                ? OutputMap.of("cert", path.toString())
                                        .put("key", keys.get(path).toString())
                                : withKey(path)));
        if (readsDirectory) {
            address.line().entry().differs("Certificates that you add to the directory must be added to the listener.");
        }
        if (policy != null) {
            policy.addTo(listener);
        }
    }

    /** Returns {@code cert}, and {@code key} if HAProxy finds the key in a file of its own. */
    static OutputMap withKey(Path certificate) {
        OutputMap files = OutputMap.of("cert", certificate.toString());
        return Files.exists(Path.of(certificate + ".key")) ? files.put("key", certificate + ".key") : files;
    }

    /** Returns the server names that need a host, each with its policy if it verifies clients. */
    Map<String, Optional<ClientAuthSettings>> exceptions() {
        return obstacle == null ? exceptions : Map.of();
    }

    /** Returns the advice for a verification that Headgate cannot reproduce. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    boolean requestsCertificates() {
        return policy != null || !exceptions.isEmpty();
    }

    /** Whether every request comes from a client with a verified certificate. */
    boolean requiresCertificates() {
        return policy != null && policy.isRequired() && exceptions.isEmpty();
    }
}
