package io.headgate.sql.session;

import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.ddl.DdlExecutor;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that defines or maintains schema objects. Only {@code CREATE TABLE AS} can use parameters. */
final class SchemaCommand implements ExecutableCommand {
    private final SessionContext context;
    private final SchemaStatement statement;

    private final @Nullable List<@Nullable DataType> declaredTypes;
    private final LongOperation operation;
    private List<DataType> parameters = List.of();

    SchemaCommand(SessionContext context, SchemaStatement statement, @Nullable List<@Nullable DataType> declaredTypes) {
        this.context = context;
        this.statement = statement;

        this.declaredTypes = declaredTypes;
        operation = new LongOperation(DdlExecutor.tag(statement), table(statement), /* tableOid= */ 0);
    }

    @Override
    public void analyze() {
        if (declaredTypes != null && statement instanceof SchemaStatement.CreateTableAs create) {
            parameters = Binder.statement(create.query(), context.bindContext(context.catalog()), declaredTypes)
                    .parameterTypes();
        }
    }

    @Override
    public List<DataType> parameters() {
        return parameters;
    }

    @Override
    public boolean isUnlimited() {
        return true;
    }

    private static @Nullable String table(SchemaStatement statement) {
        return switch (statement) {
            case SchemaStatement.AlterTable alter -> alter.name().toString();
            case SchemaStatement.CreateIndex index -> index.table().toString();
            case SchemaStatement.CreateTableAs create -> create.table().name().toString();
            default -> null;
        };
    }

    @Override
    public CommandOutput start(@Nullable Object[] values) {
        if (!(statement instanceof SchemaStatement.Analyze || statement instanceof SchemaStatement.Reindex)) {
            context.checkMayWrite();
        }
        context.checkWritePermission();
        TransactionControl transactions = context.transactions();
        transactions.recordQuery();

        context.scope().isSchemaChange = true;
        context.activity().track(operation);
        context.allowRestart();
        context.transaction()
                .tables()
                .setSchemaMode(DdlExecutor.lockMode(statement), DdlExecutor.isConcurrent(statement));
        lockNamedTable();
        String tag = DdlExecutor.execute(statement, context, BuiltInFunctions.TABLE, parameters, values);
        if (statement instanceof SchemaStatement.CreateSchema schema) {
            SchemaContents.create(schema, context);
        }
        context.cursors().checkTablesUnchanged(context.catalog());
        return CommandOutput.done(tag);
    }

    private void lockNamedTable() {
        QualifiedName name = switch (statement) {
            case SchemaStatement.AlterTable alter -> alter.name();
            case SchemaStatement.CreateIndex index -> index.table();
            default -> null;
        };
        if (name != null
                && context.catalog().relation(name.schema(), name.name()).orElse(null)
                        instanceof TableDefinition table) {
            context.transaction().tables().lockForSchemaChange(table);
        }
    }
}
