package io.headgate.cache.policy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads the tags by which a response can be purged. */
final class ResponseTags {
    /** A hit checks each tag after a purge. Content management systems send several hundred. */
    static final int MAX_TAGS = 1024;

    private ResponseTags() {}

    /** Returns the distinct tags, decoded as UTF-8. */
    static List<String> of(EndpointLines headers) {
        Set<String> tags = new LinkedHashSet<>();
        for (EndpointLines.Line line : headers.all()) {
            String separators = switch (line.name()) {
                case "surrogate-key" -> " \t";
                case "cache-tag", "cache-tags", "xkey", "cache-groups" -> ", \t";
                default -> null;
            };
            if (separators != null) {
                for (String element : EndpointLines.split(line.value(), separators)) {
                    // A member of Cache-Groups is a string that may have parameters (RFC 9875, section 2).
                    List<String> parts =
                            line.name().equals("cache-groups") ? EndpointLines.split(element, ";") : List.of();
                    String tag = EndpointLines.unquote(parts.isEmpty() ? element : parts.getFirst());
                    tags.add(new String(tag.getBytes(ISO_8859_1), UTF_8));
                }
            }
        }
        return List.copyOf(tags);
    }
}
