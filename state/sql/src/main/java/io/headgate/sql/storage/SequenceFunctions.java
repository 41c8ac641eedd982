package io.headgate.sql.storage;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ObjectNames;
import org.jspecify.annotations.Nullable;

/** The functions on sequences. */
public final class SequenceFunctions {
    private SequenceFunctions() {}

    public static void register(FunctionTableBuilder table) {
        table.function("nextval", Types.REGCLASS)
                .general(arguments -> sequences(arguments).next(sequence(arguments)));
        table.function("currval", Types.REGCLASS).general(SequenceFunctions::currval);
        table.function("lastval").general(SequenceFunctions::lastval);
        table.function("setval", Types.REGCLASS, Types.INT8).general(arguments -> setval(arguments, true));
        table.function("setval", Types.REGCLASS, Types.INT8, Types.BOOL)
                .general(arguments -> setval(arguments, arguments.bool(2)));
        table.function("pg_sequence_last_value", Types.REGCLASS).general(arguments -> {
            SequencePosition position = sequences(arguments).position(sequence(arguments));
            return position.isCalled() ? position.last() : null;
        });
        table.function("pg_get_serial_sequence", Types.TEXT, Types.TEXT).general(SequenceFunctions::serialSequence);
    }

    /** Returns a sequence's {@code last_value}. */
    public static long lastValue(QueryContext context, SequenceDefinition sequence) {
        return context.transaction().sequences().position(sequence).last();
    }

    private static QueryContext context(FunctionArguments arguments) {
        return (QueryContext) arguments.context();
    }

    private static SessionSequences sequences(FunctionArguments arguments) {
        return context(arguments).transaction().sequences();
    }

    private static SequenceDefinition sequence(FunctionArguments arguments) {
        long oid = arguments.int8(0);
        CatalogRelation relation = context(arguments)
                .catalog()
                .relation((int) oid)
                .orElseThrow(() ->
                        new SqlException(SqlState.UNDEFINED_TABLE, "relation with OID " + oid + " does not exist"));
        if (relation instanceof SequenceDefinition sequence) {
            return sequence;
        }
        throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is not a sequence");
    }

    private static Long currval(FunctionArguments arguments) {
        SequenceDefinition sequence = sequence(arguments);
        Long value = sequences(arguments).current(sequence.oid());
        if (value == null) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "currval of sequence \"" + sequence.name() + "\" is not yet defined in this session");
        }
        return value;
    }

    private static Long lastval(FunctionArguments arguments) {
        int oid = sequences(arguments).lastUsed();
        Long value = sequences(arguments).current(oid);
        if (value == null || context(arguments).catalog().relation(oid).isEmpty()) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "lastval is not yet defined in this session");
        }
        return value;
    }

    private static Long setval(FunctionArguments arguments, boolean isCalled) {
        SequenceDefinition sequence = sequence(arguments);
        long value = arguments.int8(1);
        sequences(arguments).set(sequence, new SequencePosition(value, isCalled));
        return value;
    }

    private static @Nullable String serialSequence(FunctionArguments arguments) {
        QueryContext context = context(arguments);
        SchemaCatalog catalog = context.catalog();
        int oid = (int) context.objectNames().oid(ObjectNames.Kind.RELATION, arguments.text(0));
        CatalogRelation table = catalog.relation(oid)
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_TABLE, "relation \"" + arguments.text(0) + "\" does not exist"));
        ColumnDefinition column = table.column(arguments.text(1))
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_COLUMN,
                        "column \"" + arguments.text(1) + "\" of relation \"" + table.name() + "\" does not exist"));
        return (table.isTemporary() ? catalog.temporary() : catalog.stored())
                .all(SequenceDefinition.class).stream()
                        .filter(sequence -> sequence.ownerTable() == oid && sequence.ownerColumn() == column.number())
                        .map(SequenceDefinition::qualifiedName)
                        .findFirst()
                        .orElse(null);
    }
}
