package io.headgate.sql.session;

import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.function.array.ArrayFunctions;
import io.headgate.sql.function.datetime.DateTimeFunctions;
import io.headgate.sql.function.json.JsonFunctions;
import io.headgate.sql.function.number.NumberFunctions;
import io.headgate.sql.function.text.TextFunctions;
import io.headgate.sql.pgcatalog.CatalogFunctions;
import io.headgate.sql.storage.SequenceFunctions;

/** The one table of functions, which is built when this class is first used. */
public final class BuiltInFunctions {
    public static final FunctionTable TABLE = build();

    private BuiltInFunctions() {}

    private static FunctionTable build() {
        var table = new FunctionTableBuilder();
        NumberFunctions.register(table);
        TextFunctions.register(table);
        DateTimeFunctions.register(table);
        JsonFunctions.register(table);
        ArrayFunctions.register(table);
        SequenceFunctions.register(table);
        CatalogFunctions.register(table);
        SessionFunctions.register(table);
        SettingFunctions.register(table);
        BackendFunctions.register(table);
        AdvisoryLockFunctions.register(table);
        LockStatusFunctions.register(table);
        return table.build();
    }
}
