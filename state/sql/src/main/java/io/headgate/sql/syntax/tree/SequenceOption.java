package io.headgate.sql.syntax.tree;

import org.jspecify.annotations.Nullable;

/** An option of a sequence or identity column. No kind occurs twice in one list. A null value is {@code NO ...}. */
public sealed interface SequenceOption {
    record As(TypeName type) implements SequenceOption {}

    record Increment(long value) implements SequenceOption {}

    record MinValue(@Nullable Long value) implements SequenceOption {}

    record MaxValue(@Nullable Long value) implements SequenceOption {}

    record Start(long value) implements SequenceOption {}

    /** {@code RESTART}, at the start value if {@code value} is null. */
    record Restart(@Nullable Long value) implements SequenceOption {}

    record Cache(long value) implements SequenceOption {}

    record Cycle(boolean cycle) implements SequenceOption {}

    /** {@code OWNED BY table.column}. Both are null for {@code NONE}. */
    record OwnedBy(@Nullable QualifiedName table, @Nullable String column) implements SequenceOption {}

    /** {@code SEQUENCE NAME}, which pg_dump writes for an identity column. */
    record Name(QualifiedName name) implements SequenceOption {}
}
