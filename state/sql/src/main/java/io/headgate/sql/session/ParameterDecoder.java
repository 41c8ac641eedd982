package io.headgate.sql.session;

import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.session.copy.BinaryInput;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.Utf8Text;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Decodes the values of a {@code Bind} message. */
final class ParameterDecoder {
    private ParameterDecoder() {}

    /** Returns whether values of a type refer to objects in the catalog, as enums and {@code regclass} do. */
    static boolean needsCatalog(DataType type) {
        return type.isArray()
                ? needsCatalog(type.element())
                : type.isEnum() || type.isRow() || type.name().startsWith("reg");
    }

    static boolean needsCatalog(List<DataType> types) {
        for (DataType type : types) {
            if (needsCatalog(type)) {
                return true;
            }
        }
        return false;
    }

    /** Looks up user-defined types again, because an enum may have gained labels. */
    static List<DataType> currentTypes(List<DataType> types, SchemaCatalog catalog) {
        return types.stream()
                .map(type -> type.oid() < ObjectIds.FIRST
                        ? type
                        : catalog.type(type.oid()).orElse(type))
                .toList();
    }

    static @Nullable Object[] decode(
            List<DataType> types, List<@Nullable ByteBuffer> values, IntPredicate isBinary, ValueContext context) {
        @Nullable Object[] decoded = new Object[types.size()];
        for (int i = 0; i < decoded.length; i++) {
            ByteBuffer bytes = values.get(i);
            if (bytes != null) {
                decoded[i] = isBinary.test(i)
                        ? BinaryInput.receive(types.get(i), ValueCodec.NO_MODIFIER, bytes, context)
                        : types.get(i).codec().parse(Utf8Text.decode(bytes), context);
            }
        }
        return decoded;
    }
}
