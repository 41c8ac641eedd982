package io.headgate.importer.caddy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import java.net.IDN;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One address of a site, with the port and protocol that Caddy's automatic HTTPS gives it.
 *
 * @param host a name, a wildcard such as {@code *.example.com}, or {@link #ANY_HOST}
 */
record SiteAddress(String host, int port, boolean isTls) {
    static final String ANY_HOST = "*";

    private static final Pattern FORM =
            Pattern.compile("(?:(https?)://)?(\\[[\\p{XDigit}:.]+]|\\*|(?:\\*\\.)?[\\w\\p{L}\\p{M}.-]*)(?::(\\d+))?/?");

    /** Returns the hosts in addresses that match a name: itself, its wildcard and {@link #ANY_HOST}. */
    static List<String> patterns(String name) {
        return List.of(name, name.contains(".") ? "*" + name.substring(name.indexOf('.')) : name, ANY_HOST);
    }

    /** Whether a name from an address or a matcher can be the name of a host. */
    static boolean isHostName(String name) {
        return name.equals(ANY_HOST) || TextRule.HOST.accepts(name.replaceAll("^\\*\\.|\\.$", ""));
    }

    static SiteAddress parse(String text, CaddyDirective site, GlobalOptions options) {
        Matcher form = FORM.matcher(text.toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            throw site.invalid(text + " (expected: an address such as example.com or http://:8080). Write an"
                    + " environment variable as {$NAME}.");
        }
        boolean isHttp = "http".equals(form.group(1));
        int port = isHttp ? options.httpPort() : options.httpsPort();
        if (form.group(3) != null) {
            port = CaddyValues.number(site, form.group(3), 1, 65_535);
        }
        String host = form.group(2).isEmpty() ? ANY_HOST : punycode(form.group(2), site);
        boolean impliesTls = form.group(1) != null
                || !host.equals(ANY_HOST)
                || port == options.httpsPort()
                || !site.children("tls").isEmpty();
        return new SiteAddress(host, port, !isHttp && port != options.httpPort() && impliesTls);
    }

    private static String punycode(String host, CaddyDirective site) {
        try {
            return IDN.toASCII(host);
        } catch (IllegalArgumentException _) {
            throw site.invalid(host + " (expected: a host name whose labels have 1 to 63 characters)");
        }
    }
}
