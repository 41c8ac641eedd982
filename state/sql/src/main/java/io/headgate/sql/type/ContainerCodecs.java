package io.headgate.sql.type;

import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;
import java.util.List;

/** Creates the codecs of types that are made of other types or of labels. */
final class ContainerCodecs {
    private ContainerCodecs() {}

    static ValueCodec<?> array(DataType element) {
        return new UnsupportedCodec("array");
    }

    /** Returns the codec of {@code int2vector} or {@code oidvector}: arrays from subscript 0, separated by spaces. */
    static ValueCodec<?> vector(DataType element) {
        return new UnsupportedCodec("vector");
    }

    static ValueCodec<?> row(List<DataType.Field> fields) {
        return new UnsupportedCodec("record");
    }

    static ValueCodec<?> enumeration(String typeName, List<EnumValue> labels) {
        return new UnsupportedCodec(typeName);
    }
}
