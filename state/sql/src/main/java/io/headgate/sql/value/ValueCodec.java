package io.headgate.sql.value;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/**
 * The text format, binary format, order and modifiers of a data type. Stateless.
 *
 * <p>A modifier is PostgreSQL's {@code typmod}, with PostgreSQL's encoding, such as 24 for {@code varchar(20)}.
 */
public interface ValueCodec<T> {
    /** The modifier of a type that was named without one. */
    int NO_MODIFIER = -1;

    /** Parses the text format. */
    T parse(String text, ValueContext context);

    /** Parses the text format for a type with a modifier, as an assignment does. */
    default T parse(String text, int modifier, ValueContext context) {
        T value = parse(text, context);
        return modifier == NO_MODIFIER ? value : applyModifier(value, modifier, /* isExplicit= */ false);
    }

    /** Returns the text format. */
    String format(T value, ValueContext context);

    /**
     * Parses the binary format, which is all that remains of the buffer. The caller rejects a value that is too long,
     * which leaves bytes unread, and one that is too short, for which this may throw {@code BufferUnderflowException}.
     */
    T receive(ByteBuffer in, ValueContext context);

    /** Returns the binary format. */
    byte[] send(T value, ValueContext context);

    /** Returns whether values can be compared, and so sorted and grouped. */
    default boolean isOrdered() {
        return true;
    }

    /** Compares as the type's default B-tree operator class does. */
    int compare(T left, T right);

    /** Returns a hash code that is the same for values that {@link #compare} finds equal. */
    default int hash(T value) {
        return value.hashCode();
    }

    /** Returns roughly the bytes of heap that a value occupies, for the memory limit of a statement. */
    default long heapBytes(T value) {
        return 24;
    }

    /** Validates and encodes the numbers in parentheses after the type's name. Empty if the type takes none. */
    default OptionalInt encodeModifier(List<Integer> numbers) {
        return OptionalInt.empty();
    }

    /** Returns the type's name with a modifier, as {@code format_type} does. */
    default String nameWithModifier(String sqlName, int modifier) {
        return sqlName + "(" + modifier + ")";
    }

    /** Rounds, pads, truncates or rejects a value, for an explicit cast or else an assignment. */
    default T applyModifier(T value, int modifier, boolean isExplicit) {
        return value;
    }
}
