package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.tls.CipherSettings;
import io.headgate.importer.tls.ClientAuthSettings;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the TLS settings of the servers on one listener.
 *
 * @param first the default server
 */
record ListenerTls(NginxTranslation translation, NginxScope first, List<NginxScope> servers) {

    void addTo(OutputMap listener) {
        Set<OutputMap> certificates = new LinkedHashSet<>();
        defaultFirst().forEach(server -> certificates.addAll(certificates(server)));
        if (!certificates.isEmpty()) {
            listener.put("certificates", certificates);
        }
        servers.forEach(server -> server.use("ssl_protocols").ifPresent(protocols -> {
            if (protocols.args().stream().anyMatch(version -> !version.matches("TLSv1\\.[23]"))) {
                protocols.entry().differs("Headgate accepts only TLS 1.2 and 1.3.");
            }
        }));
        servers.forEach(server -> server.find("ssl_session_tickets")
                .filter(tickets -> tickets.arg(0).equalsIgnoreCase("off"))
                .ifPresent(tickets -> tickets.entry().differs(CipherSettings.TICKETS)));
        if (first.find("ssl_protocols")
                .filter(only -> only.args().equals(List.of("TLSv1.3")))
                .isPresent()) {
            listener.map("tls").put("min-version", "1.3");
        } else {
            shared("ssl_ciphers").ifPresent(list -> CipherSettings.putCiphers(listener, list.arg(0), list.entry()));
        }
        shared("ssl_ecdh_curve").ifPresent(list -> CipherSettings.putGroups(listener, list.arg(0), list.entry()));
        ClientAuthSettings clientAuth = clientAuth();
        if (clientAuth != null) {
            clientAuth.addTo(listener);
        }
    }

    /** Returns the policy that all servers have. */
    @Nullable
    ClientAuthSettings clientAuth() {
        List<@Nullable ClientAuthSettings> policies = new ArrayList<>();
        servers.forEach(server -> policies.add(NginxClientAuth.policy(translation, server)));
        return ClientAuthSettings.ofListener(policies);
    }

    private Stream<NginxScope> defaultFirst() {
        return Stream.concat(Stream.of(first), servers.stream());
    }

    /** Returns the first server's directive for a setting that Headgate has once per listener. */
    private Optional<NginxDirective> shared(String name) {
        List<NginxDirective> all =
                defaultFirst().flatMap(server -> server.use(name).stream()).toList();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        NginxDirective chosen = all.getFirst();
        if (servers.stream().anyMatch(server -> !server.value(name, "").equals(chosen.arg(0)))) {
            all.forEach(each -> each.entry()
                    .differs("All hosts of a listener share this setting, which comes from "
                            + chosen.entry().at() + "."));
        }
        return Optional.of(chosen);
    }

    private List<OutputMap> certificates(NginxScope server) {
        List<NginxDirective> chains = server.all("ssl_certificate");
        List<NginxDirective> keys = server.all("ssl_certificate_key");
        List<OutputMap> certificates = new ArrayList<>();
        for (int i = 0; i < Math.min(chains.size(), keys.size()); i++) {
            NginxDirective chain = chains.get(i).use();
            NginxDirective key = keys.get(i).use();
            if (chain.arg(0).equals("$acme_certificate")) {
                continue;
            }
            boolean hasVariables = (chain.arg(0) + key.arg(0)).contains("$");
            List<String> names = hasVariables ? NginxHosts.names(server).toList() : List.of("");
            List<OutputMap> files = names.stream()
                    .flatMap(name -> fileName(chain, name, names.getFirst())
                            .flatMap(cert -> fileName(key, name, names.getFirst())
                                    .map(its -> OutputMap.of("cert", cert).put("key", its)))
                            .stream())
                    .toList();
            if (files.isEmpty() || files.size() < names.size()) {
                chain.entry().unsupported("List the files of each certificate in the listener's certificates.");
                key.entry().unsupported("List the files of each certificate in the listener's certificates.");
            } else if (hasVariables) {
                chain.entry().differs("The listener has the files for the server's names, and all of them must exist.");
                if (files.stream().distinct().count() > 1) {
                    chain.entry().differs("A request gets 421 if its Host has another certificate than its SNI name.");
                }
            }
            certificates.addAll(files);
        }
        return certificates;
    }

    /** Returns the file that nginx reads if a client asks for a name. */
    private Optional<String> fileName(NginxDirective directive, String name, String firstName) {
        ValueTemplate file =
                NginxVariables.outside(translation, directive, directive.arg(0), variable -> switch (variable) {
                    case "ssl_server_name" -> plainName(name);
                    case "server_name", "host" -> plainName(firstName);
                    default -> Optional.empty();
                });
        return Optional.of(file)
                .filter(ValueTemplate::isLiteral)
                .map(ValueTemplate::text)
                .filter(text -> !text.matches("(?s)|(engine|data|store):.*"))
                .map(translation::file);
    }

    private static Optional<ValueTemplate> plainName(String name) {
        return Optional.of(
                !name.equals("_") && TextRule.HOST.accepts(name)
                        ? ValueTemplate.literal(name.toLowerCase(Locale.ROOT))
                        : PathCaptures.unknown("a pattern as the name"));
    }
}
