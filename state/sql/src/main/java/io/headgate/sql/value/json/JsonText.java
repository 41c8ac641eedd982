package io.headgate.sql.value.json;

import io.headgate.sql.value.json.JsonItem.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of a valid {@code json} value, which keeps its white space, order of keys and duplicate keys. Immutable. */
public final class JsonText implements JsonItem {
    private final String source;
    private final int start;
    private final int end;

    private JsonText(String source, int start, int end) {
        this.source = source;
        this.start = start;
        this.end = end;
    }

    /** Returns a whole value, without the white space around it. */
    public static JsonText of(String json) {
        int start = 0;
        int end = json.length();
        while (JsonScanner.isSpace(json.charAt(start))) {
            start++;
        }
        while (JsonScanner.isSpace(json.charAt(end - 1))) {
            end--;
        }
        return new JsonText(json, start, end);
    }

    /** Like {@link #of}, but rejects a value with an escape that {@code text} cannot hold, wherever it is. */
    public static JsonText decodable(String json) {
        if (json.contains("\\u")) {
            new JsonScanner(json, 0).skipValue(/* checksUnicode= */ true);
        }
        return of(json);
    }

    @Override
    public Kind kind() {
        return scanner().peek();
    }

    @Override
    public String text() {
        return source.substring(start, end);
    }

    @Override
    public @Nullable String unquoted() {
        Kind kind = kind();
        return kind == Kind.STRING ? scanner().string() : kind == Kind.NULL ? null : text();
    }

    @Override
    public Object sqlValue() {
        return text();
    }

    @Override
    public List<JsonText> elements() {
        var elements = new ArrayList<JsonText>();
        JsonScanner scanner = scanner();
        for (boolean more = kind() == Kind.ARRAY && scanner.enter(']'); more; more = scanner.next(']')) {
            elements.add(next(scanner));
            JsonLimits.checkHeap(32L * elements.size());
        }
        return elements;
    }

    @Override
    public List<Member<JsonText>> members() {
        var members = new ArrayList<Member<JsonText>>();
        JsonScanner scanner = scanner();
        for (boolean more = kind() == Kind.OBJECT && scanner.enter('}'); more; more = scanner.next('}')) {
            members.add(new Member<>(scanner.key(), next(scanner)));
            JsonLimits.checkHeap(96L * members.size());
        }
        return members;
    }

    @Override
    public @Nullable JsonText member(String key) {
        for (Member<JsonText> member : members().reversed()) {
            if (member.key().equals(key)) {
                return member.value();
            }
        }
        return null;
    }

    private JsonScanner scanner() {
        return new JsonScanner(source, start);
    }

    private JsonText next(JsonScanner scanner) {
        scanner.peek();
        int from = scanner.position();
        scanner.skipValue(/* checksUnicode= */ false);
        return new JsonText(source, from, scanner.position());
    }
}
