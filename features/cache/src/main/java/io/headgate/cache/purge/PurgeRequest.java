package io.headgate.cache.purge;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import java.net.IDN;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The purges of one request, as its user has written them. It is the JSON body of the admin route.
 *
 * @param urls such as {@code https://host/path?query} or {@code host/path}; escapes are optional
 * @param prefixes the beginnings of URLs, written likewise
 */
public record PurgeRequest(List<String> urls, List<String> prefixes, List<String> tags, boolean all) {
    /** Bounds the work of one request on every node. */
    public static final int MAX_ITEMS = 1_000;

    /** The {@link #length} of all items together. It keeps a stored request below etcd's limit for a value. */
    public static final int MAX_TOTAL_LENGTH = 128 * 1024;

    /** The characters in one item. */
    public static final int MAX_LENGTH = 8 * 1024;

    /** The body, for error messages and the description of the API. */
    public static final String BODY = "JSON with any of urls, prefixes and tags, which are lists of strings, and all";

    private static final int MAX_BODY_BYTES = 8 * MAX_TOTAL_LENGTH;
    private static final int MAX_QUOTED_LENGTH = 200;
    private static final int MAX_DESCRIBED = 20;
    private static final List<String> KEYS = List.of("urls", "prefixes", "tags", "all");

    /** The groups are the host, and the rest after the port. */
    private static final Pattern URL =
            Pattern.compile("(?is)(?:https?://|//)?(\\[[0-9a-f:.]+]|[^\\s/?#:@*\\[\\]]+)(?::[0-9]{1,5})?([/?#].*)?");

    private static final Pattern HOST = Pattern.compile("(?i)\\[.*|[a-z0-9_][a-z0-9_.-]*");
    private static final Pattern CUT_ESCAPE = Pattern.compile("%\\p{XDigit}?$");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    public PurgeRequest {
        urls = List.copyOf(urls);
        prefixes = List.copyOf(prefixes);
        tags = List.copyOf(tags);
    }

    /**
     * Parses a body. An unknown key is an error, because ignoring it would purge less than was meant.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static PurgeRequest read(byte[] json) {
        if (json.length > MAX_BODY_BYTES) {
            throw invalid("the request has " + json.length + " bytes", "at most " + MAX_BODY_BYTES);
        }
        if (!(Attempt.<Object>at(() -> Json.readUnambiguous(json, Object.class))
                        instanceof Attempt.Made<Object>(var value)
                && value instanceof Map<?, ?> fields)) {
            throw invalid("the request is not a JSON object with distinct keys", BODY);
        }
        for (Object key : fields.keySet()) {
            if (!KEYS.contains(String.valueOf(key))) {
                throw invalid("unknown key " + quoted(String.valueOf(key)), String.join(", ", KEYS));
            }
        }
        Object all = fields.get("all");
        if (all != null && !(all instanceof Boolean)) {
            throw invalid("all: " + quoted(all.toString()), "true or false, without quotes");
        }
        return new PurgeRequest(
                strings(fields, "urls"),
                strings(fields, "prefixes"),
                strings(fields, "tags"),
                all instanceof Boolean isAll && isAll);
    }

    private static List<String> strings(Map<?, ?> fields, String key) {
        Object value = fields.get(key);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> items && items.stream().allMatch(String.class::isInstance)) {
            return items.stream().map(String.class::cast).toList();
        }
        throw invalid(key + ": " + quoted(value.toString()), "a list of strings");
    }

    /**
     * Returns the purges, with URLs as {@link CacheUrl}s.
     *
     * @throws IllegalArgumentException with a message for the user, if an item is invalid or a limit is exceeded
     */
    public List<Purge> purges() {
        int count = urls.size() + prefixes.size() + tags.size();
        if (count == 0 && !all) {
            throw invalid("nothing to purge", "a URL, a prefix, a tag, or all");
        }
        if (count > MAX_ITEMS) {
            throw invalid(count + " URLs, prefixes and tags", "at most " + MAX_ITEMS + " in one request");
        }
        List<Purge> purges = new ArrayList<>();
        urls.forEach(url -> purges.add(new Purge.Url(url("URL", url))));
        prefixes.forEach(prefix -> purges.add(prefix(prefix)));
        tags.forEach(tag -> purges.add(tag(tag)));
        int length = length(purges);
        if (length > MAX_TOTAL_LENGTH) {
            throw invalid(length + " characters", "at most " + MAX_TOTAL_LENGTH + " in one request");
        }
        if (all) {
            purges.addFirst(new Purge.All());
        }
        return purges;
    }

    /** Returns the characters in the URLs, prefixes and tags of purges, with their escapes. */
    public static int length(List<Purge> purges) {
        return purges.stream()
                .mapToInt(purge -> switch (purge) {
                    case Purge.Url(String url) -> url.length();
                    case Purge.Prefix(String prefix) -> prefix.length();
                    case Purge.Tag(String tag) -> tag.length();
                    case Purge.All _, Purge.Since _ -> 0;
                })
                .sum();
    }

    /** Lists the first purges for the log, without the values of query parameters, which may be credentials. */
    public static String describe(List<Purge> purges) {
        String first = purges.stream()
                .limit(MAX_DESCRIBED)
                .map(purge -> switch (purge) {
                    case Purge.Url(String url) -> shortened(withoutValues(url));
                    case Purge.Prefix(String prefix) -> "prefix " + shortened(withoutValues(prefix));
                    case Purge.Tag(String tag) -> "tag " + quoted(tag);
                    case Purge.All _, Purge.Since _ -> "all";
                })
                .collect(Collectors.joining(", "));
        return purges.size() > MAX_DESCRIBED ? first + " and " + (purges.size() - MAX_DESCRIBED) + " more" : first;
    }

    private static String withoutValues(String url) {
        int query = url.indexOf('?');
        return query < 0 ? url : url.substring(0, query) + url.substring(query).replaceAll("=[^&]*", "=...");
    }

    /**
     * Returns the {@link CacheUrl} of a URL that a user has written.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static String cacheUrl(String text) {
        return url("URL", text);
    }

    private static String url(String what, String text) {
        Matcher parts = URL.matcher(checked(what, text));
        if (parts.matches()
                && Attempt.at(() -> IDN.toASCII(parts.group(1), IDN.ALLOW_UNASSIGNED))
                        instanceof Attempt.Made<String>(var host)
                && HOST.matcher(host).matches()) {
            return CacheUrl.of(host, parts.group(2) == null ? "/" : CacheUrl.utf8Bytes(parts.group(2)));
        }
        throw invalid(what + " " + quoted(text), "a host and a path, such as shop.example.com/products");
    }

    private static Purge prefix(String text) {
        if (text.strip().endsWith("*")) {
            throw new IllegalArgumentException(
                    "prefix " + quoted(text) + " ends with *. Leave it out, or write %2A for an asterisk.");
        }
        return new Purge.Prefix(url("prefix", CUT_ESCAPE.matcher(text.strip()).replaceFirst("")));
    }

    private static Purge tag(String text) {
        String tag = checked("tag", text);
        if (tag.isEmpty()) {
            throw invalid("a tag is empty", "a tag of a response, such as product-42");
        }
        return new Purge.Tag(tag);
    }

    /** Returns an item without the white space around it. */
    private static String checked(String what, String text) {
        if (text.length() > MAX_LENGTH) {
            throw invalid(what + " " + quoted(text) + " has " + text.length() + " characters", "at most " + MAX_LENGTH);
        }
        if (CONTROL.matcher(text.strip()).find()) {
            throw invalid(what + " " + quoted(text), "one line without control characters");
        }
        return text.strip();
    }

    private static String quoted(String text) {
        return Json.quoted(shortened(text));
    }

    private static String shortened(String text) {
        return text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text;
    }

    private static IllegalArgumentException invalid(String what, String expected) {
        return new IllegalArgumentException(what + " (expected: " + expected + ")");
    }
}
