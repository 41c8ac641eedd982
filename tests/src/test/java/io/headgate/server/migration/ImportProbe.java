package io.headgate.server.migration;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A request that both servers receive.
 *
 * @param client the client's IPv4 address, or empty for one that no other probe uses
 * @param headers those beyond the ones that every probe has
 */
record ImportProbe(
        ProbeListener listener,
        String host,
        String method,
        String target,
        Map<String, String> headers,
        int bodyBytes,
        String client,
        ProbeCertificate certificate) {
    static ImportProbe get(ProbeListener listener, String host, String target) {
        return new ImportProbe(listener, host, "GET", target, Map.of(), 0, "", ProbeCertificate.NONE);
    }

    /** Parses a line such as {@code GET example.com/a | Cookie: b=1}. The probe asks for a numbered response. */
    static ImportProbe parse(ProbeListener listener, String line) {
        List<String> parts = List.of(line.split(" \\| ", -1));
        String[] start = parts.getFirst().split(" |(?=/)", 3);
        ImportProbe probe = get(listener, start[1], start[2])
                .withBody(start[0], start[0].equals("POST") ? 1 : 0)
                .withHeader(EchoBackend.NUMBERED_HEADER, "1");
        for (String header : parts.subList(1, parts.size())) {
            String[] field = header.split(": ", 2);
            probe = probe.withHeader(field[0], field[1]);
        }
        return probe;
    }

    ImportProbe withBody(String newMethod, int bytes) {
        return new ImportProbe(listener, host, newMethod, target, headers, bytes, client, certificate);
    }

    ImportProbe withQuery(String query) {
        String separator = target.contains("?") ? "&" : "?";
        return new ImportProbe(
                listener, host, method, target + separator + query, headers, bodyBytes, client, certificate);
    }

    ImportProbe withHeader(String name, String value) {
        var more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new ImportProbe(listener, host, method, target, more, bodyBytes, client, certificate);
    }

    ImportProbe from(String address) {
        return new ImportProbe(listener, host, method, target, headers, bodyBytes, address, certificate);
    }

    ImportProbe presenting(ProbeCertificate presented) {
        return new ImportProbe(listener, host, method, target, headers, bodyBytes, client, presented);
    }

    /** Returns the value of the {@code Host} header, which has a port unless that is the scheme's default. */
    String authority() {
        int port = listener.port();
        return port == 0 || port == (listener.tls() ? 443 : 80) ? host : host + ":" + port;
    }

    String origin() {
        return (listener.tls() ? "https://" : "http://") + authority();
    }

    @Override
    public String toString() {
        return method + " " + origin() + target + (headers.isEmpty() ? "" : " " + headers)
                + (bodyBytes == 0 ? "" : " with " + bodyBytes + " bytes") + (client.isEmpty() ? "" : " from " + client)
                + (certificate == ProbeCertificate.NONE ? "" : " with the certificate " + certificate);
    }
}
