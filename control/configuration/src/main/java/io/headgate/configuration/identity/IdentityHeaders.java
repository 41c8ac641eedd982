package io.headgate.configuration.identity;

import io.headgate.configuration.filter.cgi.CgiConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HeadersConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.proxy.message.HeaderEdits;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Finds the request headers from which endpoints learn of a client's certificate. Stateless. */
public final class IdentityHeaders {
    /** The headers of RFC 9440. */
    static final List<String> STANDARD = List.of("client-cert", "client-cert-chain");

    private IdentityHeaders() {}

    /** Returns the edits that drop them in every spelling; none if the configuration uses no client certificates. */
    public static HeaderEdits removal(Configuration configuration) {
        if (!configuration.hasClientAuth()
                && configuration.pools().stream().allMatch(pool -> pool.forwardClientCertificate() == null)) {
            return HeaderEdits.NONE;
        }
        Set<String> names = new TreeSet<>(STANDARD);
        for (HostConfig host : configuration.hosts()) {
            for (RouteConfig route : host.routes()) {
                addHeaders(route.headers(), names);
                route.filter(CgiConfig.class).ifPresent(cgi -> addVariables(cgi, names));
            }
        }
        return HeaderEdits.dropping(List.copyOf(names), List.of());
    }

    private static void addHeaders(HeadersConfig headers, Set<String> names) {
        headers.requestFields()
                .filter(field -> field.value().usesClientCertificate())
                .forEach(field -> names.add(field.name()));
        // Even a fixed value vouches for the certificate here, and the client's own would pass if the rule did not
        // apply.
        headers.rules().stream()
                .filter(rule -> rule.match().usesClientCertificate())
                .flatMap(rule -> rule.edits().request().fields())
                .forEach(field -> names.add(field.name()));
    }

    /**
     * Adds the header that would become each variable. For a variable such as {@code SSL_CLIENT_S_DN}, that is the
     * header of the same name: applications often accept {@code HTTP_SSL_CLIENT_S_DN} in its place.
     */
    private static void addVariables(CgiConfig cgi, Set<String> names) {
        for (CgiConfig.Variable variable : cgi.variables()) {
            if (variable instanceof CgiConfig.Variable.Templated(var name, var value)
                    && value.compile().usesClientCertificate()) {
                String header =
                        name.toLowerCase(Locale.ROOT).replaceAll("[_.]", "-").replaceFirst("^http-(?=.)", "");
                if (!ReservedHeaders.isManaged(header)) {
                    names.add(header);
                }
            }
        }
    }
}
