package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.SequenceFunctions;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SequenceOption;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates and alters sequences. */
final class SequenceChanges {
    private final SchemaEdit edit;

    SequenceChanges(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateSequence create) {
        String schema = edit.lookup()
                .creationSchema(create.name(), create.persistence() == SchemaStatement.Persistence.TEMPORARY);
        String name = create.name().name();
        if (!create.ifNotExists() || edit.naming().isRelationFree(schema, name, /* ifNotExists= */ true)) {
            requireNoName(create.options());
            edit.put(withOwner(define(schema, name, Types.INT8, create.options()), create.options()));
        }
    }

    /** Creates the sequence of a serial or identity column. */
    SequenceDefinition createOwned(TableDefinition table, ColumnDefinition column, List<SequenceOption> options) {
        if (find(options, SequenceOption.As.class).isPresent()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
        }
        Optional<QualifiedName> given = find(options, SequenceOption.Name.class).map(SequenceOption.Name::name);
        if (given.map(QualifiedName::schema)
                .filter(schema -> !schema.equals(table.schema()))
                .isPresent()) {
            throw SqlException.unsupported("an identity sequence in another schema than its table");
        }
        String name = given.map(QualifiedName::name)
                .orElseGet(() -> edit.naming().relationName(table, List.of(column.name()), "seq"));

        SequenceDefinition sequence =
                define(table.schema(), name, column.type(), options).withOwner(table.oid(), column.number());
        edit.put(sequence);
        return sequence;
    }

    private SequenceDefinition define(String schema, String name, DataType defaultType, List<SequenceOption> given) {
        SequenceDefinition.Options options = options(null, defaultType, given);
        long first = find(given, SequenceOption.Restart.class)
                .map(SequenceOption.Restart::value)
                .orElse(options.start());
        requireWithin("RESTART", first, options);
        edit.naming().requireRelationFree(schema, name);
        edit.naming().requireTypeFree(schema, name);
        int id = edit.newId(schema);
        return new SequenceDefinition(ObjectIds.of(id), schema, name, id, first, options, 0, 0);
    }

    void alter(SchemaStatement.AlterSequence alter) {
        edit.lookup()
                .relation(SchemaStatement.ObjectKind.SEQUENCE, alter.name(), alter.ifExists())
                .ifPresent(sequence -> alter((SequenceDefinition) sequence, alter.options()));
    }

    void alter(SequenceDefinition sequence, List<SequenceOption> given) {
        requireNoName(given);
        SequenceDefinition.Options options =
                options(sequence.options(), sequence.options().type(), given);
        SequenceDefinition changed = withOwner(sequence.withOptions(options), given);
        Optional<SequenceOption.Restart> restart = find(given, SequenceOption.Restart.class);
        if (restart.isPresent()) {
            long first = restart.map(SequenceOption.Restart::value).orElse(options.start());
            requireWithin("RESTART", first, options);
            changed = changed.restarted(edit.newId(sequence.schema()), first);
        } else if (options.min() > sequence.options().min()
                || options.max() < sequence.options().max()) {
            requireWithin("RESTART", SequenceFunctions.lastValue(edit.context(), sequence), options);
        }
        edit.put(changed);
    }

    /** Returns the options after a statement. {@code old} is null for a new sequence. */
    private SequenceDefinition.Options options(
            SequenceDefinition.@Nullable Options old, DataType oldType, List<SequenceOption> given) {
        DataType type = find(given, SequenceOption.As.class)
                .map(as -> Binder.type(as.type(), edit.binding()).type())
                .orElse(oldType);
        if (!Set.of(Types.INT2, Types.INT4, Types.INT8).contains(type)) {
            throw invalid("sequence type must be smallint, integer, or bigint");
        }
        long lowest = SequenceDefinition.lowest(type);
        long highest = SequenceDefinition.highest(type);
        long increment = find(given, SequenceOption.Increment.class)
                .map(SequenceOption.Increment::value)
                .orElse(old == null ? 1 : old.increment());
        long min = increment > 0 ? 1 : lowest;
        long max = increment > 0 ? highest : -1;
        // A bound at the end of the old type's range follows the type.
        if (old != null && find(given, SequenceOption.MinValue.class).isEmpty()) {
            min = old.min() == SequenceDefinition.lowest(oldType) ? lowest : old.min();
        }
        if (old != null && find(given, SequenceOption.MaxValue.class).isEmpty()) {
            max = old.max() == SequenceDefinition.highest(oldType) ? highest : old.max();
        }
        min = find(given, SequenceOption.MinValue.class)
                .map(SequenceOption.MinValue::value)
                .orElse(min);
        max = find(given, SequenceOption.MaxValue.class)
                .map(SequenceOption.MaxValue::value)
                .orElse(max);
        long defaultStart = increment > 0 ? min : max;
        return validated(new SequenceDefinition.Options(
                type,
                find(given, SequenceOption.Start.class)
                        .map(SequenceOption.Start::value)
                        .orElse(old == null ? defaultStart : old.start()),
                increment,
                min,
                max,
                find(given, SequenceOption.Cache.class)
                        .map(SequenceOption.Cache::value)
                        .orElse(old == null ? 1 : old.cache()),
                find(given, SequenceOption.Cycle.class)
                        .map(SequenceOption.Cycle::cycle)
                        .orElse(old != null && old.isCycling())));
    }

    private static SequenceDefinition.Options validated(SequenceDefinition.Options options) {
        if (options.increment() == 0) {
            throw invalid("INCREMENT must not be zero");
        }
        if (options.min() < SequenceDefinition.lowest(options.type())
                || options.max() > SequenceDefinition.highest(options.type())) {
            throw invalid("MINVALUE (" + options.min() + ") or MAXVALUE (" + options.max()
                    + ") is out of range for sequence data type " + options.type());
        }
        if (options.min() >= options.max()) {
            throw invalid("MINVALUE (" + options.min() + ") must be less than MAXVALUE (" + options.max() + ")");
        }
        requireWithin("START", options.start(), options);
        if (options.cache() <= 0) {
            throw invalid("CACHE (" + options.cache() + ") must be greater than zero");
        }
        return options;
    }

    private static void requireWithin(String option, long value, SequenceDefinition.Options options) {
        if (value < options.min() || value > options.max()) {
            throw invalid(option + " value (" + value + ") is out of bounds (expected: " + options.min() + ".."
                    + options.max() + ")");
        }
    }

    private SequenceDefinition withOwner(SequenceDefinition sequence, List<SequenceOption> given) {
        SequenceOption.OwnedBy owner = find(given, SequenceOption.OwnedBy.class).orElse(null);
        if (owner == null) {
            return sequence;
        }
        if (isIdentity(edit.catalog(), sequence)) {
            throw SqlException.unsupported("changing the ownership of an identity sequence");
        }
        if (owner.table() == null || owner.column() == null) {
            return sequence.withOwner(0, 0);
        }
        CatalogRelation relation = edit.lookup().readable(owner.table());
        if (relation instanceof ViewDefinition || relation instanceof VirtualTable) {
            throw SqlException.unsupported("a sequence that a view or system table owns");
        }
        TableDefinition table = ObjectLookup.asTable(relation);
        if (!table.schema().equals(sequence.schema())) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "sequence must be in same schema as table it is linked to");
        }
        return sequence.withOwner(
                table.oid(), ObjectLookup.column(table, owner.column()).number());
    }

    static boolean isIdentity(SchemaCatalog catalog, SequenceDefinition sequence) {
        return sequence.ownerTable() != 0
                && catalog.table(sequence.ownerTable())
                                .column(sequence.ownerColumn())
                                .identitySequence()
                        == sequence.oid();
    }

    private static void requireNoName(List<SequenceOption> given) {
        if (find(given, SequenceOption.Name.class).isPresent()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid sequence option SEQUENCE NAME");
        }
    }

    private static <T extends SequenceOption> Optional<T> find(List<SequenceOption> options, Class<T> kind) {
        return options.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
