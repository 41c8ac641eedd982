package io.headgate.sql.value.json;

import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.number.NumericValue;
import java.util.ArrayList;

/** Builds a {@code jsonb} tree from text. */
final class JsonbParser {

    private final JsonScanner scanner;

    /** Counts all levels together, so that the limit applies before the containers are complete. */
    private long heapBytes;

    JsonbParser(String text) {
        scanner = new JsonScanner(text, 0);
    }

    JsonbValue document() {
        JsonbValue value = value();
        scanner.expectEnd();
        return value;
    }

    private JsonbValue value() {
        JsonbValue value = switch (scanner.peek()) {
            case OBJECT -> object();
            case ARRAY -> array();
            case STRING -> new JsonbString(scanner.string());
            case NUMBER -> new JsonbNumber(NumericValue.parse(scanner.literal()).decimal());
            case BOOLEAN -> new JsonbBoolean(scanner.literal().equals("true"));
            case NULL -> {
                scanner.literal();
                yield JsonbNull.INSTANCE;
            }
        };
        heapBytes += value.kind().isScalar() ? value.heapBytes() : 48;
        JsonLimits.checkHeap(heapBytes);
        return value;
    }

    private JsonbValue object() {
        var members = new ArrayList<Member<JsonbValue>>();
        for (boolean more = scanner.enter('}'); more; more = scanner.next('}')) {
            heapBytes += 68;
            members.add(new Member<>(scanner.key(), value()));
        }
        return new JsonbObject(members);
    }

    private JsonbValue array() {
        var elements = new ArrayList<JsonbValue>();
        for (boolean more = scanner.enter(']'); more; more = scanner.next(']')) {
            elements.add(value());
        }
        return new JsonbArray(elements);
    }
}
