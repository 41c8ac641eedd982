package io.headgate.importer.output;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds one entry of {@code maps}, for {@link OutputConfig#addMap}. Of several rows for one key, the first counts.
 * Confined to one import.
 *
 * {@snippet :
 * var table = new OutputTable(ValueTemplate.variable("host")).match(Match.HOST).entry(".example.com", literal("1"));
 * ValueTemplate value = output.addMap("known", table.build().source(directive));
 * }
 */
public final class OutputTable {
    /** The values of a map's {@code match}. */
    public enum Match {
        EXACT,
        HOST,
        PREFIX,
        NETWORK
    }

    private final ValueTemplate key;
    private final Map<String, ValueTemplate> entries = new LinkedHashMap<>();
    private final Map<String, ValueTemplate> patterns = new LinkedHashMap<>();
    private Match match = Match.EXACT;
    private boolean ignoresCase;
    private @Nullable Path file;
    private ValueTemplate otherwise = ValueTemplate.EMPTY;

    public OutputTable(ValueTemplate key) {
        this.key = key;
    }

    public OutputTable match(Match kind) {
        match = kind;
        return this;
    }

    /** Makes the entries ignore the case of ASCII letters. */
    public OutputTable ignoreCase() {
        ignoresCase = true;
        return this;
    }

    public OutputTable entry(String text, ValueTemplate value) {
        entries.putIfAbsent(text, value);
        return this;
    }

    /** Adds an expression for the whole key. Its groups are the variables {@code 1} to {@code 9} of the value. */
    public OutputTable pattern(String regex, ValueTemplate value) {
        patterns.putIfAbsent(regex, value);
        return this;
    }

    /** Names a file with further entries. */
    public OutputTable file(Path path) {
        file = path;
        return this;
    }

    public OutputTable otherwise(ValueTemplate value) {
        otherwise = value;
        return this;
    }

    public OutputMap build() {
        OutputMap map = OutputMap.of("key", key.toString());
        if (match != Match.EXACT) {
            map.put("match", match.name().toLowerCase(Locale.ROOT));
        }
        if (ignoresCase && (!entries.isEmpty() || file != null)) {
            map.put("ignore-case", true);
        }
        if (file != null) {
            map.put("file", file.toString());
        }
        var seen = new HashSet<String>();
        entries.forEach((text, value) -> {
            if (seen.add(ignoresCase ? text.toLowerCase(Locale.ROOT) : text)) {
                map.map("entries").put(text, value);
            }
        });
        patterns.forEach((regex, value) ->
                map.add("patterns", OutputMap.of("regex", regex).put("value", value)));
        return otherwise.equals(ValueTemplate.EMPTY) ? map : map.put("default", otherwise);
    }
}
