package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.haproxy.syntax.KeywordOptions.Option;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.tls.CipherSettings;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates the TLS options of a {@code bind} line. */
record BindTls(HaproxyFile file, BindAddress address) {

    void addTo(OutputMap listener, BindCertificates certificates, boolean isTcp) {
        certificates.addTo(listener.put("protocol", isTcp ? "tcp" : "https"));
        KeywordOptions options = address.options();
        Ledger.Entry entry = address.line().entry();
        if (options.has("strict-sni")) {
            entry.differs("A client with an unknown server name gets the first certificate.");
        }
        setting("ciphersuites").ifPresent(list -> list.entry().differs("Headgate's ciphers for TLS 1.3 are fixed."));
        Stream.concat(globalOptions().stream(), Stream.of(address.line()))
                .filter(line -> line.words().contains("no-tls-tickets"))
                .forEach(line -> line.entry().differs(CipherSettings.TICKETS));
        if (!listener.has("certificates")) {
            entry.differs(
                    "Its certificates are not on this machine. List them in place of the listener's placeholder.");
            listener.add("certificates", OutputMap.of("cert", "/etc/headgate/certificate.pem"));
        }
        if (minVersion().matches("SSLv3|TLSv1\\.[01]")) {
            entry.differs("Headgate requires at least TLS 1.2.");
        }
        if (isTcp) {
            options.get("alpn")
                    .filter(alpn -> alpn.value().matches("[!-~&&[^,]]{1,64}(,[!-~&&[^,]]{1,64}){0,15}"))
                    .ifPresent(alpn ->
                            listener.map("tls").put("alpn", List.of(alpn.value().split(",", -1))));
        } else if (!address.hasHttp2()) {
            listener.put("http2", false);
        }
        Stream<String> words = Stream.concat(
                globalOptions().stream().flatMap(line -> line.words().stream()), address.line().words().stream());
        if (words.anyMatch(word -> word.matches("no-tlsv12|force-tlsv13"))
                || minVersion().equals("TLSv1.3")) {
            listener.map("tls").put("min-version", "1.3");
        } else {
            setting("ciphers").ifPresent(list -> CipherSettings.putCiphers(listener, list.value(), list.entry()));
        }
        setting("curves")
                .or(() -> options.get("ecdhe"))
                .ifPresent(list -> CipherSettings.putGroups(listener, list.value(), list.entry()));
    }

    /** Returns an option of the line, or its global default. */
    private Optional<Option> setting(String name) {
        return address.options()
                .get(name)
                .or(() -> file.global()
                        .use("ssl-default-bind-" + name)
                        .map(line -> new Option(name, line.word(1), line)));
    }

    private Optional<HaproxyDirective> globalOptions() {
        return file.global().use("ssl-default-bind-options");
    }

    private String minVersion() {
        return address.options()
                .get("ssl-min-ver")
                .or(() -> globalOptions()
                        .flatMap(line -> KeywordOptions.of(line, 1, Pattern.compile("ssl-m..-ver"))
                                .get("ssl-min-ver")))
                .map(Option::value)
                .orElse("");
    }
}
