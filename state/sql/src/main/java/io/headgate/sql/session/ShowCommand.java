package io.headgate.sql.session;

import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code SHOW}.
 *
 * @param name null for {@code ALL}
 */
record ShowCommand(SessionSettings settings, @Nullable String name) implements ExecutableCommand {
    @Override
    public SqlStatement.Kind kind() {
        return SqlStatement.Kind.ROWS;
    }

    @Override
    public void analyze() {
        if (name != null) {
            settings.require(name);
        }
    }

    @Override
    public List<DataType.Field> columns() {
        List<String> names = name == null
                ? List.of("name", "setting", "description")
                : List.of(settings.require(name).name());
        return names.stream().map(each -> new DataType.Field(each, Types.TEXT)).toList();
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        List<List<String>> rows = name != null
                ? List.of(List.of(settings.show(settings.require(name))))
                : SettingTable.visible().stream()
                        .map(each -> List.of(each.name(), settings.show(each.setting()), ""))
                        .toList();
        return CommandOutput.of(columns(), rows, "SHOW");
    }
}
