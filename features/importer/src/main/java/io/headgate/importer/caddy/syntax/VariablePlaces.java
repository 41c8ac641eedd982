package io.headgate.importer.caddy.syntax;

import io.headgate.importer.source.UnsetVariables.Form;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The places in a Caddyfile whose text goes into the output unexamined, so that Headgate can read an environment
 * variable there. Stateless.
 */
final class VariablePlaces {
    private static final Pattern HEADER = Pattern.compile("(request_)?header(_up|_down)?");

    private VariablePlaces() {}

    /**
     * Returns the form of a variable in a site's address.
     *
     * @param before the text before it in its word
     */
    static Form inAddress(String before) {
        return before.endsWith(":") ? Form.PORT : Form.HOST;
    }

    /**
     * Returns the form of a variable in a word of a directive, or nothing if the import needs its value.
     *
     * @param parent the name of the enclosing directive; empty for the global options
     * @param index of the word; 0 is the name
     * @param before the text before the variable in that word
     * @param after the text behind it
     */
    static Optional<Form> inDirective(String parent, List<String> words, int index, String before, String after) {
        if (parent.matches("basic_?auth")) {
            return Optional.of(Form.TEXT);
        }
        int start = 0;
        while (words.get(start).matches("@.*|not") && start < index) {
            start++;
        }
        if (index == start
                || (index == start + 1
                        && before.matches("[@/].*")
                        && words.size() > index + 1
                        && !words.get(start).equals("tls"))) {
            return Optional.empty();
        }
        if (start > 0 || parent.matches("@.*|not|match")) {
            return parent.equals("match")
                    ? Optional.empty()
                    : inMatcher(words.subList(start, words.size()), index - start);
        }
        String name = words.getFirst();
        boolean isLast = index == words.size() - 1;
        if (parent.equals("header")
                || parent.equals("health_headers")
                || HEADER.matcher(name).matches()) {
            int value = !HEADER.matcher(name).matches() ? 1 : words.get(1).matches("\\*|[@/].*") ? 3 : 2;
            return isLast && index == value ? Optional.of(Form.TEXT) : Optional.empty();
        }
        if (parent.matches("map|vars")) {
            return Optional.empty();
        }
        Form path = before.isEmpty() ? Form.PATH : Form.TEXT;
        return Optional.ofNullable(
                switch (name) {
                    case "reverse_proxy", "php_fastcgi", "forward_auth", "to" -> inUpstream(before, after);
                    case "root", "tls_trusted_ca_certs", "trusted_ca_cert_file", "ca_root", "acme_ca_root" -> path;
                    case "output" -> index == 2 && words.get(1).equals("file") ? path : null;
                    case "tls" ->
                        words.size() == 3
                                ? path
                                : words.get(1).matches("(?i).*(mail|@).*") ? inEmail(before, after) : null;
                    case "email" -> inEmail(before, after);
                    case "redir" -> index == (words.get(1).matches("\\*|[@/].*") ? 2 : 1) ? inUrl(before) : null;
                    case "ask" -> inUrl(before);
                    case "servers" -> before.endsWith(":") ? Form.PORT : null;
                    case "default_sni", "tls_server_name" -> Form.HOST;
                    case "env" -> index == 2 ? Form.TEXT : null;
                    case "respond" -> isLast && before.isEmpty() && after.isEmpty() ? null : Form.TEXT;
                    default -> null;
                });
    }

    /** Whether a variable that starts a directive's first argument, or follows a slash there, is part of a matcher. */
    static boolean isInPathMatcher(String name, String before, String after) {
        return !name.matches("try_files|tls|bind|log")
                && (before.startsWith("/")
                        || (before.isEmpty()
                                && (after.matches("[/*].*")
                                        || name.matches("handle(_path)?|route|basic_?auth|abort"))));
    }

    /** Whether a directive could restrict or hide less if this variable were empty. */
    static boolean restricts(String parent, String name, String before) {
        return name.matches("hide|rewrite|uri|try_files|map|match|copy_headers|request_header|header_up")
                || parent.matches("map|match|not|zone|copy_headers")
                || (before.startsWith("-")
                        && (parent.equals("header") || HEADER.matcher(name).matches()));
    }

    private static Optional<Form> inMatcher(List<String> words, int index) {
        if (words.getFirst().equals("host")) {
            return Optional.of(Form.HOST);
        }
        boolean isExactValue = words.getFirst().equals("header")
                && words.size() == 3
                && index == 2
                && !words.get(2).contains("*");
        return isExactValue ? Optional.of(Form.TEXT) : Optional.empty();
    }

    private static Form inUpstream(String before, String after) {
        if (before.startsWith("unix")) {
            return Form.TEXT;
        }
        if (before.endsWith(":")) {
            return Form.PORT;
        }
        if (before.matches("(http://|h2c://)?") && after.isEmpty()) {
            return Form.ENDPOINT;
        }
        return Form.HOST;
    }

    private static Form inEmail(String before, String after) {
        return before.contains("@") ? Form.HOST : after.contains("@") ? Form.TEXT : Form.EMAIL;
    }

    private static Form inUrl(String before) {
        if (before.isEmpty()) {
            return Form.URL;
        }
        return before.matches(".*//[^/]*") ? inAddress(before) : Form.TEXT;
    }
}
