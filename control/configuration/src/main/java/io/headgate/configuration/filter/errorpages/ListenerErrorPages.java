package io.headgate.configuration.filter.errorpages;

import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.ListenerConfig.Http.Page;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a listener's {@code error-pages}. Without a request to route again, they can only be fixed bodies. */
public final class ListenerErrorPages {
    /** Reads a file that clients may get, or returns null after reporting a problem. */
    public interface FileSource {
        byte @Nullable [] read(YamlValue name, long maxBytes);
    }

    private record Entry(Set<Integer> statuses, Page page) {}

    private static final TextRule BODY =
            new TextRule(Pattern.compile("(?s).*"), 65_536, "text of at most 65536 characters");

    private ListenerErrorPages() {}

    /** Returns the page of each status, which is that of its first entry, or null after reporting a problem. */
    public static @Nullable Map<Integer, Page> read(YamlValue value, FileSource files) {
        List<Entry> entries = value.list(item -> item.object(section -> entry(section, files)));
        if (entries == null) {
            return null;
        }
        Map<Integer, Page> pages = new HashMap<>();
        entries.forEach(entry -> entry.statuses().forEach(status -> pages.putIfAbsent(status, entry.page())));
        return pages;
    }

    private static @Nullable Entry entry(YamlSection section, FileSource files) {
        Set<Integer> statuses = section.require("status", ListenerErrorPages::statuses);
        String type = section.read("content-type", value -> value.text(TextRule.CONTENT_TYPE));
        String kind = section.exactlyOne("file", "body");
        Page page = kind == null
                ? null
                : section.read(kind, value -> kind.equals("file") ? file(value, type, files) : body(value, type));
        return statuses == null || page == null ? null : new Entry(statuses, page);
    }

    private static @Nullable Set<Integer> statuses(YamlValue value) {
        Set<Integer> statuses = ErrorPagesReader.statuses(value);
        return statuses != null && statuses.stream().anyMatch(status -> status < 400)
                ? value.wrong("statuses in 400..599")
                : statuses;
    }

    private static @Nullable Page file(YamlValue value, @Nullable String type, FileSource files) {
        var file = ErrorPagesReader.file(value, type, files.read(value, ErrorPagesReader.MAX_FILE_BYTES));
        return file == null ? null : new Page(file.contentType(), file.content());
    }

    private static @Nullable Page body(YamlValue value, @Nullable String type) {
        String text = value.text(BODY);
        return text == null
                ? null
                : new Page(
                        Objects.requireNonNullElse(type, ActionConfig.Respond.DEFAULT_CONTENT_TYPE),
                        new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }
}
