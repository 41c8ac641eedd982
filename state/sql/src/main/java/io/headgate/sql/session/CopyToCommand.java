package io.headgate.sql.session;

import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.session.copy.CopyEncoder;
import io.headgate.sql.session.copy.CopyOptions;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code COPY TO STDOUT}, which runs a query and encodes its rows. */
final class CopyToCommand implements ExecutableCommand {
    private final SessionContext context;
    private final SessionStatement.CopyTo statement;

    /** Of the last start, because the options name columns. */
    private @Nullable CopyOptions options;

    /** Of the last start. */
    private @Nullable LongOperation progress;

    CopyToCommand(SessionContext context, SessionStatement.CopyTo statement) {
        this.context = context;
        this.statement = statement;
    }

    @Override
    public SqlStatement.Kind kind() {
        return SqlStatement.Kind.COPY_OUT;
    }

    @Override
    public boolean isUnlimited() {
        return statement.table() != null;
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        QualifiedName name = statement.table();
        CatalogRelation table = name == null ? null : RelationNames.resolve(name, context);
        SqlQuery tree = table == null ? Objects.requireNonNull(statement.query()) : selectFrom(table);
        var query = new QueryCommand(context, tree, /* declaredTypes= */ null);
        BoundStatement bound = query.plan().bound();
        if (!bound.returnsRows()) {
            throw SqlException.unsupported("COPY of a statement without RETURNING");
        }
        List<String> columns =
                bound.columns().stream().map(DataType.Field::name).toList();
        options = CopyOptions.of(
                statement.options(),
                /* isInput= */ false,
                columns,
                table == null ? columns : RelationNames.names(table.columns()));
        progress = context.activity()
                .track(
                        table == null
                                ? new LongOperation(LongOperation.COPY_TO, /* table= */ null, /* tableOid= */ 0)
                                : new LongOperation(LongOperation.COPY_TO, table.name(), table.oid()));
        return query.start(parameters);
    }

    private SqlQuery selectFrom(CatalogRelation table) {
        if (!(table instanceof TableDefinition || (table instanceof VirtualTable virtual && !virtual.isSystemView()))) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot copy from \"" + table.name() + "\"")
                    .withHint("Try the COPY (SELECT ...) TO variant.");
        }
        String columns = RelationNames.copiedColumns(table, statement.columns()).stream()
                .map(column -> Identifiers.quote(column.name()))
                .collect(Collectors.joining(", "));
        return SqlParser.query("SELECT " + columns + " FROM " + table.qualifiedName());
    }

    /** Encodes the result of this command. */
    CopyToClient encode(SqlResult rows) {
        return new Output(rows, Objects.requireNonNull(options), Objects.requireNonNull(progress), context);
    }

    private static final class Output implements CopyToClient {
        private final SqlResult rows;
        private final CopyOptions options;
        private final CopyEncoder encoder;
        private byte @Nullable [] header;
        private final LongOperation progress;
        private boolean isEnded;

        Output(SqlResult rows, CopyOptions options, LongOperation progress, ValueContext values) {
            this.progress = progress;
            this.rows = rows;
            this.options = options;
            encoder = new CopyEncoder(options, rows.columns(), values);
            header = encoder.header();
        }

        @Override
        public int columnCount() {
            return rows.columns().size();
        }

        @Override
        public boolean isBinary() {
            return options.isBinary();
        }

        @Override
        public byte @Nullable [] next() {
            byte[] first = header;
            header = null;
            if (first == null || !options.isBinary()) {
                return first != null ? first : nextRow();
            }
            // Clients expect the binary header in one message with the first row.
            byte[] row = Objects.requireNonNull(nextRow());
            return ByteBuffer.allocate(first.length + row.length)
                    .put(first)
                    .put(row)
                    .array();
        }

        private byte @Nullable [] nextRow() {
            if (isEnded) {
                return null;
            }
            isEnded = !rows.next();
            if (isEnded) {
                return encoder.trailer();
            }
            byte[] row = encoder.row(rows::value);
            progress.addRow();
            progress.addBytes(row.length);
            return row;
        }

        @Override
        public long rowCount() {
            return progress.rows();
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
