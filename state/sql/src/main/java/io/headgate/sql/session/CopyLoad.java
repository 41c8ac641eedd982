package io.headgate.sql.session;

import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.plan.QueryPlanner;
import io.headgate.sql.session.copy.CopyDecoder;
import io.headgate.sql.session.copy.CopyOptions;
import io.headgate.sql.storage.RowExpression;
import io.headgate.sql.storage.TableWriter;
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A running {@code COPY FROM STDIN}: completes the decoded rows with defaults, and writes them. */
final class CopyLoad implements CopyFromClient {
    private final StatementRunner runner;
    private final SessionContext context;
    private final StatementScope scope;
    private final TableDefinition table;
    private final CopyOptions options;
    private final CopyDecoder decoder;

    /** For each field of the input, its index among the table's columns. */
    private final int[] targets;

    /** For each column of the table, its default; null if the column is copied or generated. */
    private final @Nullable RowExpression[] defaults;

    private final @Nullable RowExpression filter;
    private final TableWriter writer;
    private final LongOperation progress;
    private boolean isEnded;

    static CopyLoad start(StatementRunner runner, SessionStatement.CopyFrom statement, String text) {
        runner.startClock(/* isUnlimited= */ true);
        StatementScope scope = runner.begin(text);
        runner.context().activity().begin(text, runner.context().transactions().startMicros(), scope.startMicros);
        return runner.compute(scope, () -> new CopyLoad(runner, scope, statement));
    }

    private CopyLoad(StatementRunner runner, StatementScope scope, SessionStatement.CopyFrom statement) {
        this.runner = runner;
        this.scope = scope;
        context = runner.context();
        context.transactions().checkNotFailed();
        table = target(statement.table(), context);
        List<ColumnDefinition> all = table.columns();
        List<ColumnDefinition> copied = RelationNames.copiedColumns(table, statement.columns());
        options = CopyOptions.of(
                statement.options(), /* isInput= */ true, RelationNames.names(copied), RelationNames.names(all));
        if (options.isFreeze()) {
            checkFreeze(table, context);
        }
        targets = copied.stream().mapToInt(all::indexOf).toArray();
        defaults = new RowExpression[all.size()];
        for (int i = 0; i < defaults.length; i++) {
            if (!copied.contains(all.get(i)) && all.get(i).generatedSql() == null) {
                defaults[i] = context.expressions().columnDefault(table, all.get(i));
            }
        }
        filter = statement.where() == null ? null : compileFilter(statement.where(), table, context);
        List<DataType.Field> fields = copied.stream()
                .map(column -> new DataType.Field(column.name(), column.type(), column.modifier()))
                .toList();
        decoder = CopyDecoder.of(options, fields, context, this::insert);
        context.transactions().recordQuery();
        progress = context.activity().track(new LongOperation(LongOperation.COPY_FROM, table.name(), table.oid()));
        writer = TableWriter.openForBulkLoad(context, table);
    }

    private static TableDefinition target(QualifiedName name, SessionContext context) {
        CatalogRelation relation = RelationNames.resolve(name, context);
        if (!relation.schema().equals(SchemaCatalog.TEMPORARY)) {
            context.checkMayWrite();
        }
        if (relation instanceof TableDefinition table) {
            var lock = new TransactionLocks.OnTable(table.oid(), TableLockMode.ROW_EXCLUSIVE);
            return !table.isTemporary() && context.lockTables(List.of(lock)) ? target(name, context) : table;
        }
        throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot copy to \"" + name.name() + "\"");
    }

    /** {@code FREEZE} has no effect, but is valid only for a table that no other transaction can have read. */
    private static void checkFreeze(TableDefinition table, SessionContext context) {
        if (!context.transaction().isNew(table)) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "COPY FREEZE requires a table that this transaction has created or truncated");
        }
    }

    private static RowExpression compileFilter(SqlExpression where, TableDefinition table, SessionContext context) {
        BindContext binding = context.bindContext(context.catalog());
        return QueryPlanner.compile(
                Binder.tableExpression(
                        where, table, TableExpressionKind.COPY_WHERE, Types.BOOL, ValueCodec.NO_MODIFIER, binding),
                binding);
    }

    private void insert(@Nullable Object[] fields) {
        @Nullable Object[] row = new Object[defaults.length];
        for (int i = 0; i < targets.length; i++) {
            row[targets[i]] = fields[i];
        }
        for (int i = 0; i < row.length; i++) {
            RowExpression initial = defaults[i];
            if (initial != null) {
                row[i] = initial.evaluate(row, context);
            }
        }
        if (filter == null || Boolean.TRUE.equals(filter.evaluate(row, context))) {
            writer.insert(row);
            progress.addRow();
        } else {
            progress.addExcludedRow();
        }
    }

    @Override
    public int columnCount() {
        return targets.length;
    }

    @Override
    public boolean isBinary() {
        return options.isBinary();
    }

    @Override
    public void write(ByteBuffer data) {
        progress.addBytes(data.remaining());
        step(() -> decode(() -> decoder.feed(data)));
    }

    @Override
    public String finish() {
        step(() -> {
            decode(decoder::end);
            writer.close();
            runner.finish();
        });
        isEnded = true;
        scope.close();
        return "COPY " + progress.rows();
    }

    private void decode(Runnable decoding) {
        try {
            decoding.run();
        } catch (SqlException e) {
            throw e.withWhere("COPY " + table.name() + ", " + decoder.location());
        }
    }

    private void step(Runnable work) {
        if (isEnded) {
            throw new IllegalStateException("the COPY has ended");
        }
        isEnded = true;
        runner.compute(scope, () -> {
            work.run();
            return null;
        });
        isEnded = false;
    }

    @Override
    public void close() {
        if (!isEnded) {
            isEnded = true;
            runner.abandon(scope);
        }
    }
}
