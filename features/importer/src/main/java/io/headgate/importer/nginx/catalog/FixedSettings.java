package io.headgate.importer.nginx.catalog;

import io.headgate.importer.nginx.syntax.NginxDirective;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings that Headgate has fixed, and that a client or an application can observe. Such a directive is
 * unnecessary only with the arguments that describe what Headgate does. Stateless.
 */
final class FixedSettings {
    /**
     * @param name matches the names of directives
     * @param same matches the arguments, joined by spaces, with which nginx behaves like Headgate
     */
    record FixedSetting(Pattern name, Pattern same, String behaviour) {
        FixedSetting(String name, String same, String behaviour) {
            this(Pattern.compile(name), Pattern.compile(same, Pattern.CASE_INSENSITIVE), behaviour);
        }

        void settle(NginxDirective directive) {
            if (same.matcher(String.join(" ", directive.args())).matches()) {
                directive.entry().unnecessary("That is what Headgate does.");
            } else {
                directive.entry().differs(behaviour);
            }
        }
    }

    private static final String NEVER = "(?!)";

    private static final List<FixedSetting> SETTINGS = List.of(
            new FixedSetting(
                    "error_log",
                    "(stderr|/dev/(stderr|null)|off)( .*)?",
                    "Headgate logs errors to standard error, in its own format. Tools that read nginx's error log,"
                            + " such as fail2ban's nginx-http-auth, find nothing."),
            new FixedSetting("log_subrequest", "off", "Headgate logs only the requests of clients."),
            new FixedSetting("server_tokens", "off", "Headgate does not reveal its version."),
            new FixedSetting("chunked_transfer_encoding", "on", "Headgate sends a body of unknown length in chunks."),
            new FixedSetting("proxy_http_version", "1\\.1|2", "Headgate sends requests as HTTP/1.1."),
            new FixedSetting("keepalive_disable", "none|msie6", "Headgate keeps the connections of all browsers."),
            new FixedSetting(".*_next_upstream_timeout", "0s?", "Retries end only at their number, or at timeout."),
            new FixedSetting(".*_ignore_client_abort", "off", "Headgate cancels a request when its client leaves."),
            new FixedSetting(
                    "(proxy|fastcgi|uwsgi|grpc)_buffer_size",
                    "[0-9]{1,4}|([1-5]?[0-9]|6[0-4])k",
                    "The headers of a response may have at most 64 KiB."),
            new FixedSetting(
                    "(client_body|proxy|fastcgi|uwsgi)_temp_path",
                    "/tmp([/ ].*)?",
                    "Buffered bodies go to /tmp, and may take 4 GiB in each direction. Choose another directory with"
                            + " HEADGATE_OPTS=-Djava.io.tmpdir=DIRECTORY."),
            new FixedSetting(
                    "proxy_(responses|requests)",
                    NEVER,
                    "A UDP session stays on its endpoint until timeouts.idle, whatever its number of datagrams."),
            new FixedSetting("ssl_prefer_server_ciphers", "on", "Headgate's order of cipher suites always decides."),
            new FixedSetting("ssl_dhparam", NEVER, "Headgate has no DHE cipher suites. Clients need ECDHE."),
            new FixedSetting("ssl_early_data", "off", "Headgate does not accept early data (0-RTT)."),
            new FixedSetting("ssl_certificate_compression", "off", "Headgate does not compress certificates."),
            new FixedSetting("ssl_stapling", "off", "Headgate does not staple OCSP responses."),
            new FixedSetting(
                    "ssl_session_(timeout|ticket_key)",
                    NEVER,
                    "Sessions have Headgate's own lifetime and ticket keys, which a fleet with sealing keys shares."),
            new FixedSetting("(.*_)?ssl_conf_command", NEVER, "Headgate does not pass commands to OpenSSL."),
            new FixedSetting(".*_ssl_protocols", "TLSv1\\.2 TLSv1\\.3", "Headgate offers endpoints TLS 1.2 and 1.3."),
            new FixedSetting(".*_ssl_ciphers", "DEFAULT", "Headgate offers endpoints its own cipher suites."),
            new FixedSetting(".*_ssl_server_name", "on", "Headgate sends the endpoint's name as SNI."),
            new FixedSetting(".*_ssl_verify_depth", NEVER, "Headgate accepts longer chains of certificates."),
            // Internet Explorer 6 is the only browser that these patterns match, and it has no TLS 1.2.
            new FixedSetting(
                    "gzip_disable", "msie6|MSIE \\[[1-4]-6].*", "Headgate compresses for every client that asks."),
            new FixedSetting("gzip_proxied", ".*\\bany\\b.*", "Headgate also compresses for requests with Via."),
            new FixedSetting("gzip_http_version", "1\\.0", "Headgate also compresses for HTTP/1.0 clients."),
            new FixedSetting("port_in_redirect", NEVER, "Redirects keep the port that the client used."),
            new FixedSetting("server_name_in_redirect", "off", "Redirects keep the host that the client used."),
            new FixedSetting("msie_refresh", "off", "Headgate sends redirects to all browsers."),
            new FixedSetting("if_modified_since", "before", "Headgate answers 304 if a file is not newer."),
            new FixedSetting("max_ranges", NEVER, "Headgate always supports ranges for files."),
            new FixedSetting("charset_types", NEVER, "Headgate adds the charset to a fixed list of text types."),
            new FixedSetting(
                    "merge_slashes", "on", "Headgate matches repeated slashes as one, and forwards them unchanged."),
            new FixedSetting("disable_symlinks", "off", "Headgate follows links that stay within the root."),
            new FixedSetting("autoindex_exact_size", "on", "A listing has sizes in bytes."),
            new FixedSetting("autoindex_localtime", "off", "A listing has times in UTC."),
            new FixedSetting("fancyindex_(?!ignore|hide_symlinks).*", NEVER, "A listing has Headgate's own layout."));

    private FixedSettings() {}

    static Optional<FixedSetting> of(String directive) {
        return SETTINGS.stream()
                .filter(setting -> setting.name().matcher(directive).matches())
                .findFirst();
    }
}
