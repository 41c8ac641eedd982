package io.headgate.sql.session;

import io.headgate.sql.ddl.DdlExecutor;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.syntax.tree.SchemaStatement;
import java.util.List;
import java.util.stream.Stream;

/** Executes the statements inside {@code CREATE SCHEMA}, with the new schema first in the search path. */
final class SchemaContents {
    private SchemaContents() {}

    static void create(SchemaStatement.CreateSchema schema, SessionContext context) {
        SessionSettings settings = context.settings();
        SessionSettings.State before = settings.state();
        SettingTable.SearchPath path = settings.get(SettingTable.SEARCH_PATH);
        List<String> schemas =
                Stream.concat(Stream.of(schema.name()), path.schemas().stream()).toList();
        settings.set(SettingTable.SEARCH_PATH, new SettingTable.SearchPath(path.text(), schemas), /* isLocal= */ true);
        try {
            for (SchemaStatement element : schema.elements()) {
                context.checkCancelled();
                DdlExecutor.execute(element, context, BuiltInFunctions.TABLE, List.of(), new Object[0]);
            }
        } finally {
            settings.rollBackTo(before);
        }
    }
}
