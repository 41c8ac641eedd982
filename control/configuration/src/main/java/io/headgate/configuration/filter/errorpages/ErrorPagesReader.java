package io.headgate.configuration.filter.errorpages;

import io.headgate.configuration.filter.errorpages.ErrorPages.Page;
import io.headgate.configuration.filter.errorpages.ErrorPages.Rule;
import io.headgate.configuration.filter.spi.RedirectTargetConfig;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one entry of {@code error-pages}. */
final class ErrorPagesReader {
    /** Pages are kept in memory. */
    static final long MAX_FILE_BYTES = 1 << 20;

    private static final IntRange REPLACED = new IntRange(300, 599);
    private static final IntRange SENT = new IntRange(200, 599);
    private static final Set<Integer> WITHOUT_BODY = Set.of(204, 205, 304);
    private static final TextRule RANGE = new TextRule(
            Pattern.compile("[3-5][0-9]{2}(-[3-5][0-9]{2})?"), 7, "a status in 300..599, or a range such as 500-599");

    private static final Page EMPTY = new Page.File("text/plain", "");

    private ErrorPagesReader() {}

    static @Nullable Rule rule(YamlSection section, RouteScope scope) {
        Set<Integer> statuses = section.require("status", ErrorPagesReader::statuses);
        Page page = page(section, scope);
        int status = section.read("as", Rule.ORIGINAL_STATUS, value -> sentStatus(value, hasPage(section)));
        if (status == Rule.TARGET_STATUS && page instanceof Page.File) {
            section.conflict(
                    "as",
                    "target applies only to internal-redirect"
                            + (section.has("file") ? ", and this entry has file" : ""));
        }
        boolean fromEndpoints = section.flag("from-endpoints", false);
        return statuses == null || page == null ? null : new Rule(statuses, page, status, fromEndpoints);
    }

    private static boolean hasPage(YamlSection section) {
        return section.has("file") || section.has("internal-redirect");
    }

    private static @Nullable Page page(YamlSection section, RouteScope scope) {
        String type = section.read("content-type", value -> value.text(TextRule.CONTENT_TYPE));
        if (section.has("as") && !hasPage(section)) {
            section.conflict("content-type", "applies only to file");
            return EMPTY;
        }
        String kind = section.exactlyOne("file", "internal-redirect");
        if (kind == null) {
            return null;
        }
        if (kind.equals("file")) {
            return section.read("file", value -> file(value, type, scope.exposedFile(value, MAX_FILE_BYTES)));
        }
        section.conflict("content-type", "applies only to file, and this entry has internal-redirect");
        RedirectTargetConfig target = section.read(kind, value -> RedirectTargetConfig.read(value, scope));
        return target == null ? null : new Page.Redirect(target);
    }

    static Page.@Nullable File file(YamlValue value, @Nullable String type, byte @Nullable [] content) {
        String name = content == null ? null : value.text(TextRule.FILE);
        return content == null || name == null
                ? null
                : new Page.File(type == null ? typeOf(name) : type, new String(content, StandardCharsets.ISO_8859_1));
    }

    private static String typeOf(String fileName) {
        String name = fileName.toLowerCase(Locale.ROOT);
        if (name.endsWith(".json")) {
            return "application/json";
        }
        return name.endsWith(".txt") ? "text/plain; charset=utf-8" : "text/html";
    }

    static @Nullable Set<Integer> statuses(YamlValue value) {
        if (value.isScalar()) {
            return range(value);
        }
        List<Set<Integer>> ranges = value.list(ErrorPagesReader::range);
        if (value.isEmptyList()) {
            return value.wrong("at least one status");
        }
        if (ranges == null) {
            return null;
        }
        Set<Integer> all = new HashSet<>();
        ranges.forEach(all::addAll);
        return all;
    }

    private static @Nullable Set<Integer> range(YamlValue value) {
        if (!value.isText()) {
            Integer status = value.integer(REPLACED);
            return status == null ? null : range(value, status, status);
        }
        String text = value.text(RANGE);
        return text == null
                ? null
                : range(value, Integer.parseInt(text, 0, 3, 10), Integer.parseInt(text.substring(text.length() - 3)));
    }

    private static @Nullable Set<Integer> range(YamlValue value, int first, int last) {
        Set<Integer> statuses = new HashSet<>();
        for (int status = first; status <= last; status++) {
            if (!WITHOUT_BODY.contains(status)) {
                statuses.add(status);
            }
        }
        return statuses.isEmpty() ? value.wrong("a status other than 304, or a range from low to high") : statuses;
    }

    private static @Nullable Integer sentStatus(YamlValue value, boolean hasPage) {
        if (value.isWord("target")) {
            return Rule.TARGET_STATUS;
        }
        Integer status = value.integer(SENT);
        return status != null && hasPage && WITHOUT_BODY.contains(status)
                ? value.wrong("a status that allows a body, or no file and no internal-redirect")
                : status;
    }
}
