package io.headgate.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link Control}, ready to be run. */
final class ControlStatement implements SqlStatement {
    private final ClientSession session;
    private final Control control;

    ControlStatement(ClientSession session, Control control) {
        this.session = session;
        this.control = control;
    }

    @Override
    public List<SqlColumn> columns() {
        return switch (control) {
            case Control.Show(var name)
            when name.equals("all") ->
                List.of(new SqlColumn("name", SqlType.TEXT), new SqlColumn("setting", SqlType.TEXT));
            case Control.Show(var name) -> List.of(new SqlColumn(name, SqlType.TEXT));
            default -> List.of();
        };
    }

    @Override
    public @Nullable Deallocation deallocation() {
        return switch (control) {
            case Control.Deallocate(var name) ->
                name == null ? new Deallocation.AllStatements() : new Deallocation.Statement(name);
            case Control.DiscardAll _ -> new Deallocation.Everything();
            default -> null;
        };
    }

    @Override
    public SqlAnswer run(List<@Nullable Object> parameters) {
        return session.control(control);
    }
}
