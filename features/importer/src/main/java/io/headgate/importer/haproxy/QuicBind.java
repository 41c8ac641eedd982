package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ProxyProtocolOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One QUIC address of a {@code bind} line. It adds HTTP/3 to the listener that has TLS on the same TCP port.
 *
 * @param host empty for all addresses
 */
record QuicBind(HaproxyDirective line, String host, int port) {
    private static final Pattern ADDRESS = Pattern.compile("quic[46]?@(.*:[0-9]{1,5})");

    /** The options that the listener takes from the line for TCP, and that clients would notice. */
    private static final List<String> TLS_OPTIONS =
            List.of("crt", "crt-list", "verify", "ca-file", "ca-verify-file", "crl-file");

    static boolean isQuic(String address) {
        return ADDRESS.matcher(address).matches();
    }

    static List<QuicBind> of(HaproxySection frontend) {
        List<QuicBind> binds = new ArrayList<>();
        for (HaproxyDirective line : frontend.all("bind")) {
            for (String address : line.word(1).split(",", -1)) {
                Matcher quic = ADDRESS.matcher(address);
                if (quic.matches()) {
                    String[] parts = BindAddress.hostAndPort(quic.group(1));
                    String host = parts[0].matches("[*0]|0\\.0\\.0\\.0|\\[::]") ? "" : parts[0];
                    binds.add(new QuicBind(line, host, Integer.parseInt(parts[1])));
                }
            }
        }
        return binds;
    }

    /** Returns whether the global section makes HAProxy ignore all QUIC addresses. Release 3.3 renamed the keyword. */
    static boolean areDisabled(HaproxySection global) {
        return global.use("no-quic").isPresent()
                || global.use("tune.quic.listen")
                        .filter(listen -> listen.word(1).equals("off"))
                        .isPresent();
    }

    /** Reports the line unless one of the frontend's TCP addresses can take it. */
    void requireAmong(Collection<BindAddress> addresses) {
        if (addresses.stream().noneMatch(this::belongsTo)) {
            line.entry()
                    .unsupported("Headgate serves HTTP/3 only together with TLS over TCP. Give the frontend a bind"
                            + " with ssl on this TCP port.");
        }
    }

    private boolean belongsTo(BindAddress tcp) {
        return tcp.isTls() && tcp.port() == port && (host.isEmpty() || tcp.isWildcard() || hasAddressOf(tcp));
    }

    private boolean hasAddressOf(BindAddress tcp) {
        return host.isEmpty() ? tcp.isWildcard() : tcp.bind().equals(host + ":" + port);
    }

    /** Enables HTTP/3 on the finished listener for {@code tcp}, if this address belongs to it. */
    void addTo(OutputMap listener, BindAddress tcp) {
        if (!belongsTo(tcp)) {
            return;
        }
        var options = KeywordOptions.of(line, 2, BindAddress.WITH_VALUE);
        if (!"https".equals(listener.get("protocol"))) {
            line.entry().unsupported("Headgate serves HTTP/3 only for a frontend with mode http.");
        } else if (ProxyProtocolOutput.isRequired(listener)) {
            line.entry().differs(ProxyProtocolOutput.NO_HTTP3);
        } else if (options.has("interface") || options.has("namespace")) {
            line.entry().unsupported("Headgate cannot confine HTTP/3 to an interface or a namespace.");
        } else {
            listener.put("http3", true);
            if (!hasAddressOf(tcp)) {
                line.entry().differs("HTTP/3 is served on the addresses that have TLS over TCP.");
            }
            if (TLS_OPTIONS.stream()
                    .anyMatch(name -> !options.value(name).equals(tcp.options().value(name)))) {
                line.entry().differs("HTTP/3 gets the certificates and the client verification of the bind for TCP.");
            }
        }
    }
}
