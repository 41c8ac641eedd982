package io.headgate.sql.differential;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response of a server to one statement. */
sealed interface StatementOutcome {
    /** Stands for the object id of any type that is not built in, because the two servers assign different ones. */
    int USER_TYPE = -1;

    record ResultColumn(String name, int typeOid, int modifier) {
        public ResultColumn {
            typeOid = Types.byOid(typeOid).isPresent() ? typeOid : USER_TYPE;
        }

        @Override
        public String toString() {
            return name + " " + Types.byOid(typeOid).map(DataType::name).orElse("user-defined")
                    + (modifier < 0 ? "" : "/" + modifier);
        }
    }

    /** The values are in text format. Each line of {@code COPY TO} is a row with one value. */
    record Success(List<ResultColumn> columns, List<List<@Nullable String>> rows, String tag)
            implements StatementOutcome {}

    record Failure(String state, String message) implements StatementOutcome {
        @Override
        public String toString() {
            return "ERROR " + state + " " + message;
        }
    }

    /** Returns whether this is an error whose SQLSTATE starts with a prefix. */
    default boolean failedWith(String statePrefix) {
        return this instanceof Failure failure && failure.state().startsWith(statePrefix);
    }
}
