package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates {@code error_page 497}, nginx's response to plain HTTP on a TLS port. Confined to one import. */
final class ClearTextRedirects {
    private static final Pattern SAME_URL = Pattern.compile("https://(\\$host|\\$http_host|\\$server_name|[\\w.-]+)"
            + "(?::(\\$server_port|[1-9][0-9]{0,4}))?(\\$request_uri|\\$uri(?:\\$is_args\\$args|\\?\\$args)?|/?)");

    private record Redirect(int status, int port) {}

    private final Set<NginxDirective> translated = new HashSet<>();

    /** Gives a TLS listener the redirect of the first of its servers that has one. */
    void addTo(OutputMap listener, int port, List<NginxScope> servers) {
        List<Optional<Redirect>> redirects = servers.stream()
                .map(server -> page(server).flatMap(page -> redirect(source(server, page), port)))
                .toList();
        Optional<Redirect> chosen = redirects.stream().flatMap(Optional::stream).findFirst();
        if (chosen.isEmpty()) {
            return;
        }
        listener.map("redirect-to-https")
                .put("status", chosen.get().status())
                .put("port", chosen.get().port());
        boolean isUnanimous = redirects.stream().allMatch(chosen::equals);
        for (int i = 0; i < servers.size(); i++) {
            if (redirects.get(i).equals(chosen)) {
                NginxDirective page = page(servers.get(i)).orElseThrow().use();
                translated.add(page);
                if (!isUnanimous) {
                    page.entry().differs("Headgate redirects plain HTTP for all servers of the port.");
                }
                String url = source(servers.get(i), page).use().lastArg();
                if (!url.matches(".*(request_uri|is_args).*")) {
                    page.entry().differs("Headgate redirects to the requested path and query.");
                }
                if (url.matches("https://\\$\\{?http_host.*")) {
                    page.entry()
                            .differs("Headgate redirects to port " + port + ", not to the port in the Host header. If"
                                    + " clients connect to another one, set it as redirect-to-https.port.");
                }
                if (!url.matches("https://\\$\\{?(http_)?host.*")) {
                    page.entry().differs("Headgate redirects to the requested host.");
                }
            }
        }
    }

    boolean translates(NginxDirective page) {
        return translated.contains(page);
    }

    /** nginx rejects such a request before it searches for a location. */
    static Optional<NginxDirective> page(NginxScope server) {
        return server.all("error_page").stream()
                .filter(page -> page.args().size() > 1 && page.args().contains("497"))
                .findFirst();
    }

    /** Returns the directive with the URL: the page, or the only directive of its named location. */
    private static NginxDirective source(NginxScope server, NginxDirective page) {
        return server.own("location").stream()
                .filter(location -> page.lastArg().startsWith("@")
                        && location.args().equals(List.of(page.lastArg()))
                        && location.children().size() == 1)
                .flatMap(location -> location.children("return").stream())
                .filter(action -> action.args().size() == 2 && action.arg(0).matches("30[12378]"))
                .findFirst()
                .orElse(page);
    }

    private static Optional<Redirect> redirect(NginxDirective page, int ownPort) {
        Matcher url = SAME_URL.matcher(page.lastArg().replaceAll("\\$\\{(\\w+)}", "\\$$1"));
        if (!url.matches()) {
            return Optional.empty();
        }
        boolean keepsPort = url.group(1).equals("$http_host") || Objects.equals(url.group(2), "$server_port");
        int port = keepsPort ? ownPort : url.group(2) == null ? 443 : Integer.parseInt(url.group(2));
        String as =
                (page.name().equals("return") ? "=" : "") + page.arg(page.args().size() - 2);
        int status = as.matches("=30[12378]") ? Integer.parseInt(as.substring(1)) : 302;
        return port < 1 || port > 65_535 ? Optional.empty() : Optional.of(new Redirect(status, port));
    }
}
