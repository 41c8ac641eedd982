package io.headgate.sql.ddl;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes the statements that define schema objects. */
@SuppressWarnings({"DoNotCallSuggester", "unused"})
public final class DdlExecutor {
    private DdlExecutor() {}

    /** Executes a statement between beginCommand and endCommand, and returns its command tag. */
    public static String execute(
            SchemaStatement statement,
            String statementText,
            QueryContext context,
            FunctionTable functions,
            List<DataType> parameterTypes,
            @Nullable Object[] parameters) {
        throw new UnsupportedOperationException();
    }

    /** Completes the views and expressions of a catalog that was stored in format 1. */
    public static SchemaCatalog upgrade(SchemaCatalog catalog, FunctionTable functions, ValueContext values) {
        return catalog;
    }
}
