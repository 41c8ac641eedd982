package io.headgate.importer.caddy.handler;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the actions of {@code templates} that only insert a fact about the request. Stateless. */
final class GoTemplates {
    private static final Pattern ACTION = Pattern.compile("(?s)\\{\\{\\s*(.*?)\\s*}}");
    private static final Pattern PLACEHOLDER = Pattern.compile("(?:placeholder|ph) \"([\\w.-]+)\"");
    private static final Pattern HEADER = Pattern.compile("\\.Req\\.Header\\.Get \"([\\w-]+)\"");
    private static final Map<String, String> FIELDS = Map.of(
            ".RemoteIP", "{remote_host}",
            ".ClientIP", "{client_ip}",
            ".Host", "{host}",
            ".Req.Host", "{hostport}",
            ".Req.Method", "{method}",
            ".Req.UserAgent", "{header.User-Agent}");

    private GoTemplates() {}

    /** Returns a body with placeholders in place of its actions, unless it has one that does more. */
    static Optional<String> asPlaceholders(String body) {
        String text = ACTION.matcher(body).replaceAll(action -> {
            Matcher placeholder = PLACEHOLDER.matcher(action.group(1));
            Matcher header = HEADER.matcher(action.group(1));
            if (placeholder.matches()) {
                return "{" + placeholder.group(1) + "}";
            }
            return header.matches() ? "{header." + header.group(1) + "}" : FIELDS.getOrDefault(action.group(1), "$0");
        });
        return text.contains("{{") ? Optional.empty() : Optional.of(text);
    }
}
