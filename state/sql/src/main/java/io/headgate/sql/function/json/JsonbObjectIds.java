package io.headgate.sql.function.json;

import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.text.Utf8Text;
import java.math.BigDecimal;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@code id} that {@code .keyvalue()} reports for the objects within one value. Confined to one call.
 *
 * <p>In PostgreSQL that is the object's offset in the stored value, so this class adds up the sizes of that format: a
 * container has a word of header and one for each key and value, and containers and numbers start at a word boundary.
 */
final class JsonbObjectIds {
    private static final long IDS_PER_ORIGIN = 10_000_000_000L;
    private static final int WORD = 4;

    private final JsonbValue origin;
    private final int originNumber;
    private @Nullable IdentityHashMap<JsonbValue, Long> offsets;

    /** The document has number 0, the variables 1, and the objects that the path creates the following ones. */
    JsonbObjectIds(JsonbValue origin, int originNumber) {
        this.origin = origin;
        this.originNumber = originNumber;
    }

    long id(JsonbValue object) {
        if (offsets == null) {
            offsets = new IdentityHashMap<>();
            layOut(origin, 0, offsets);
        }
        return originNumber * IDS_PER_ORIGIN + offsets.getOrDefault(object, 0L);
    }

    /** Returns the offset after a value. */
    private static long layOut(JsonbValue value, long offset, IdentityHashMap<JsonbValue, Long> offsets) {
        long aligned = Math.ceilDiv(offset, WORD) * WORD;
        return switch (value) {
            case JsonbNull _, JsonbBoolean _ -> offset;
            case JsonbString(String text) -> offset + Utf8Text.length(text);
            case JsonbValue.JsonbDateTime _ -> throw new IllegalArgumentException("not part of a document: " + value);
            case JsonbNumber(BigDecimal number) -> aligned + numberBytes(number);
            case JsonbArray array -> {
                long end = aligned + WORD * (1L + array.elements().size());
                for (JsonbValue element : array.elements()) {
                    end = layOut(element, end, offsets);
                }
                yield end;
            }
            case JsonbObject object -> {
                offsets.put(object, aligned);
                long end = aligned + WORD;
                for (Member<JsonbValue> member : object.members()) {
                    end += 2L * WORD + Utf8Text.length(member.key());
                }
                for (Member<JsonbValue> member : object.members()) {
                    end = layOut(member.value(), end, offsets);
                }
                yield end;
            }
        };
    }

    /** A number has a length, a header that is longer for a large scale or weight, and digits in base 10,000. */
    private static int numberBytes(BigDecimal number) {
        String digits = number.unscaledValue().abs().toString();
        int weight = Math.floorDiv(digits.length() - number.scale() - 1, 4);
        int significant = digits.length();
        while (significant > 0 && digits.charAt(significant - 1) == '0') {
            significant--;
        }
        int groups =
                significant == 0 ? 0 : weight - Math.floorDiv(digits.length() - significant - number.scale(), 4) + 1;
        boolean isShort = number.scale() < 64 && (groups == 0 || (weight >= -64 && weight < 64));
        return WORD + (isShort ? 2 : 4) + 2 * groups;
    }
}
