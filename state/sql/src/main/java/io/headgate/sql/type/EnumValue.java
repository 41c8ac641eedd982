package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/**
 * A value of an enum type.
 *
 * @param id identifies the value in stored rows; never changes, and is not reused within its type
 * @param order {@code enumsortorder}
 * @param isCommitted false in the transaction that adds the label to an existing type
 */
public record EnumValue(int id, String label, float order, boolean isCommitted) {
    public EnumValue(int id, String label, float order) {
        this(id, label, order, /* isCommitted= */ true);
    }

    public EnumValue with(String newLabel, float newOrder) {
        return new EnumValue(id, newLabel, newOrder, isCommitted);
    }

    /** Returns this value, or throws if it is not committed: PostgreSQL forbids its use until then. */
    public EnumValue requireCommitted() {
        if (!isCommitted) {
            throw new SqlException(SqlState.UNSAFE_NEW_ENUM_VALUE_USAGE, "unsafe use of new value \"" + label + "\"")
                    .withHint("Commit the transaction that adds the label first.");
        }
        return this;
    }
}
