package io.headgate.sql.session.copy;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the input of one {@code COPY FROM}, which arrives in pieces of any size. Confined to the session's thread.
 */
public sealed interface CopyDecoder permits LineDecoder, BinaryDecoder {
    /** Creates a decoder that passes each row to {@code rows}, as a new array with one value per column. */
    static CopyDecoder of(
            CopyOptions options,
            List<DataType.Field> columns,
            ValueContext context,
            Consumer<@Nullable Object[]> rows) {
        return options.isBinary()
                ? new BinaryDecoder(columns, context, rows)
                : new LineDecoder(options, columns, context, rows);
    }

    /** Consumes all remaining bytes of the buffer. */
    void feed(ByteBuffer data);

    /** Ends the input. */
    void end();

    /** Returns the place in the input for an error's context, such as {@code line 3, column a}. */
    String location();
}
