package io.headgate.configuration.template;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Translates the names of nginx's variables and Caddy's placeholders, for advice in messages. Stateless. */
public final class ForeignNames {
    private static final Map<String, String> NAMES = Map.ofEntries(
            Map.entry("remote_addr", "client"),
            Map.entry("remote_host", "client"),
            Map.entry("client_ip", "client"),
            Map.entry("src", "client"),
            Map.entry("remote_port", "client-port"),
            Map.entry("realip_remote_addr", "peer"),
            Map.entry("host", "host"),
            Map.entry("server_name", "host"),
            Map.entry("http_host", "authority"),
            Map.entry("hostport", "authority"),
            Map.entry("scheme", "scheme"),
            Map.entry("port", "port"),
            Map.entry("server_addr", "local-address"),
            Map.entry("server_port", "port"),
            Map.entry("server_protocol", "protocol"),
            Map.entry("method", "method"),
            Map.entry("request_method", "method"),
            Map.entry("path", "path"),
            Map.entry("document_uri", "path"),
            Map.entry("args", "query"),
            Map.entry("query", "query"),
            Map.entry("query_string", "query"),
            Map.entry("is_args", "?query"),
            Map.entry("uri", "uri"),
            Map.entry("request_uri", "uri"),
            Map.entry("request_id", "request-id"),
            Map.entry("uuid", "request-id"),
            Map.entry("ssl_client_verify", "client-certificate.verify"),
            Map.entry("ssl_client_s_dn", "client-certificate.subject"),
            Map.entry("tls_client_subject", "client-certificate.subject"),
            Map.entry("ssl_client_i_dn", "client-certificate.issuer"),
            Map.entry("tls_client_issuer", "client-certificate.issuer"),
            Map.entry("ssl_client_serial", "client-certificate.serial"),
            Map.entry("tls_client_fingerprint", "client-certificate.fingerprint"),
            Map.entry("ssl_client_escaped_cert", "client-certificate.pem"),
            Map.entry("tls_client_certificate_der_base64", "client-certificate.der"),
            Map.entry("msec", "time"));

    private ForeignNames() {}

    /** Returns the name of Headgate's variable with the same meaning, if there is one. */
    public static Optional<String> translate(String foreign) {
        String name = foreign.replaceFirst("^http\\.request\\.", "");
        if (NAMES.containsKey(name)) {
            return Optional.of(NAMES.get(name));
        }
        Optional<String> ofResponse = after(name, "sent_http_|upstream_http_");
        if (ofResponse.isPresent()) {
            return ofResponse.map(header -> "response-header." + header.replace('_', '-'));
        }
        return after(name, "http_|header\\.|>")
                .map(header -> "header." + header.replace('_', '-').toLowerCase(Locale.ROOT))
                .or(() -> after(name, "arg_|query\\.").map(parameter -> "query." + parameter))
                .or(() -> after(name, "cookie[_.]").map(cookie -> "cookie." + cookie));
    }

    private static Optional<String> after(String name, String prefixPattern) {
        String rest = name.replaceFirst("^(?:" + prefixPattern + ")", "");
        return rest.equals(name) || rest.isEmpty() ? Optional.empty() : Optional.of(rest);
    }
}
