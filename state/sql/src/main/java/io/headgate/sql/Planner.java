package io.headgate.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.h2.command.Parser;
import org.h2.command.Prepared;
import org.h2.command.ddl.CreateTableData;
import org.h2.constraint.ConstraintCheck;
import org.h2.engine.ConnectionInfo;
import org.h2.engine.Database;
import org.h2.engine.Engine;
import org.h2.engine.Right;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.message.DbException;
import org.h2.result.ResultInterface;
import org.h2.schema.MetaSchema;
import org.h2.schema.Schema;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The library's database of one session: it has no rows of its own, only tables that read and write the session's
 * {@link Workspace}. It follows the catalog that a transaction reads. Confined to the session's thread.
 */
final class Planner implements AutoCloseable {
    /**
     * What PostgreSQL keeps as names and this library as keywords is a name. Nulls are greater than all values. A
     * database without a name is seen by its own session only, and has no file.
     */
    private static final String URL = "jdbc:h2:mem:;MODE=PostgreSQL;DATABASE_TO_LOWER=TRUE;DEFAULT_NULL_ORDERING=HIGH"
            + ";TRACE_LEVEL_FILE=0;DB_CLOSE_ON_EXIT=FALSE"
            + ";NON_KEYWORDS=DAY,HOUR,KEY,MINUTE,MONTH,SECOND,VALUE,YEAR,QUALIFY,ROWNUM,IF,REGEXP";

    static final String OWN = "public";
    static final String SHOWN = "headgate";

    private final Workspace workspace;
    private final RowNumbers rowNumbers;
    private final ToLongFunction<Catalog.Sequence> numbers;
    private final Dialect words;
    private final ForeignKeys foreignKeys;
    private final RecursionState recursion;
    private final SessionLocal session;
    private final Database database;
    private final Schema own;

    /** Taken only while the tables of a catalog are made. */
    private final Right makingViews;

    private final Map<String, Table> tables = new HashMap<>();
    private final List<ShownTable> shown = new ArrayList<>();

    /** Those of them that hold rows for the running statement. */
    private final List<ShownTable> holding = new ArrayList<>();

    /** Those that the library has, in the order in which they were made. */
    private final List<Catalog.View> views = new ArrayList<>();

    private Catalog catalog = Catalog.EMPTY;

    Planner(
            Workspace workspace,
            RowNumbers rowNumbers,
            ToLongFunction<Catalog.Sequence> numbers,
            Dialect words,
            List<SystemTable> systemTables,
            ShownTable.Asking asking) {
        this.workspace = workspace;
        this.rowNumbers = rowNumbers;
        this.numbers = numbers;
        this.words = words;
        foreignKeys = new ForeignKeys(workspace, this);
        session = Engine.createSession(new ConnectionInfo(URL, new Properties(), "client", ""));
        recursion = new RecursionState(session);
        database = session.getDatabase();
        own = database.getSchema(OWN);
        define("CREATE SCHEMA " + SHOWN);
        FunctionBridge.definitions().forEach(this::define);
        for (SystemTable each : systemTables) {
            show(each, asking);
        }
        session.setSchemaSearchPath(new String[] {OWN, SHOWN, "pg_catalog"});
        for (String schema : List.of(OWN, SHOWN)) {
            define("GRANT SELECT, INSERT, UPDATE, DELETE ON SCHEMA " + schema + " TO \"client\"");
        }
        // The library has functions that read files and run programs, for administrators only. What users write is read
        // here, too, as views, defaults and checks: so nobody is one from now on.
        session.getUser().setAdmin(false);
        makingViews = new Right(database, database.allocateObjectId(), session.getUser(), 0, /* grantedObject= */ null);
        session.getUser().grantRight(/* object= */ null, makingViews);
    }

    private void show(SystemTable table, ShownTable.Asking asking) {
        int dot = table.name().indexOf('.');
        Schema schema = schema(dot < 0 ? SHOWN : table.name().substring(0, dot));
        var added = new ShownTable(schema, table.name().substring(dot + 1), table, asking, holding);
        schema.add(added);
        shown.add(added);
    }

    /** Of the library's own tables about tables none can be replaced: the whole schema makes room for another one. */
    private Schema schema(String name) {
        Schema its = database.findSchema(name);
        if (its instanceof MetaSchema) {
            database.renameDatabaseObject(session, its, "library_" + name);
            define("CREATE SCHEMA " + quoted(name));
            define("GRANT SELECT ON SCHEMA " + quoted(name) + " TO \"client\"");
        }
        return database.getSchema(name);
    }

    private void define(String sql) {
        session.prepareCommand(sql).executeUpdate(null);
    }

    /** All tables and views, as clients are told of them. */
    List<TableShape> shapes() {
        var shapes = new ArrayList<TableShape>();
        var of = new Shapes(catalog);
        catalog.tables().values().forEach(table -> shapes.add(of.of(table)));
        for (Catalog.View view : catalog.views()) {
            Table table = own.findTableOrView(session, view.name());
            if (table != null) {
                shapes.add(Shapes.of(table, OWN, TableShape.Kind.VIEW, view.sql()));
            }
        }
        for (Table table : shown) {
            shapes.add(Shapes.of(table, table.getSchema().getName(), TableShape.Kind.SYSTEM, /* viewSql= */ null));
        }
        return shapes;
    }

    SessionLocal session() {
        return session;
    }

    /** Reads a statement in the library's words. */
    Prepared prepare(String sql) {
        return session.prepare(sql);
    }

    /**
     * Has the tables of a catalog from now on. A view, a default or a check that cannot be read is an error when
     * somebody needs it.
     */
    void follow(Catalog next) {
        follow(next, /* isNew= */ false);
    }

    /** @param isNew whether what cannot be read is an error here, as nobody has that catalog yet */
    void follow(Catalog next, boolean isNew) {
        if (next.equals(catalog)) {
            return;
        }
        @Nullable Set<String> known = isNew ? expressions(catalog) : null;
        makingViews.setRightMask(Right.ALTER_ANY_SCHEMA);
        try {
            int kept = keptViews(next);
            while (views.size() > kept) {
                define("DROP VIEW IF EXISTS " + quoted(views.removeLast().name()));
            }
            for (Catalog.Table table : catalog.tables().values()) {
                if (!table.equals(next.tables().get(table.name()))
                        || !Objects.equals(
                                catalog.statistics().get(table.id()),
                                next.statistics().get(table.id()))) {
                    own.remove(tables.remove(table.name()));
                }
            }
            catalog = catalog.withViews(List.of()).withTables(all -> {
                all.keySet().retainAll(tables.keySet());
                return all;
            });
            for (Catalog.Table table : next.tables().values()) {
                if (!tables.containsKey(table.name())) {
                    add(table, next, known);
                }
            }
            database.getNextModificationMetaId();
            for (Catalog.View view : next.views().subList(kept, next.views().size())) {
                add(view, isNew);
            }
            catalog = next;
            findChildren();
        } finally {
            makingViews.setRightMask(0);
        }
    }

    /** How many views can stay: those before the first change, if all that they read stays. */
    private int keptViews(Catalog next) {
        if (!catalog.tables().equals(next.tables()) || !catalog.statistics().equals(next.statistics())) {
            return 0;
        }
        int kept = 0;
        while (kept < views.size()
                && kept < next.views().size()
                && views.get(kept).equals(next.views().get(kept))) {
            kept++;
        }
        return kept;
    }

    private void findChildren() {
        for (Table table : tables.values()) {
            ((StoredTable) table).setParent(!children((StoredTable) table).isEmpty());
        }
    }

    /** A foreign key, with the table that has it. */
    record Child(Catalog.ForeignKey key, StoredTable table) {}

    ForeignKeys foreignKeys() {
        return foreignKeys;
    }

    RecursionState recursion() {
        return recursion;
    }

    /** The table with an id, which is there. */
    StoredTable table(int id) {
        for (Table table : tables.values()) {
            if (table instanceof StoredTable stored && stored.definition().id() == id) {
                return stored;
            }
        }
        throw new IllegalStateException("there is no table " + id);
    }

    @Nullable
    StoredTable table(String name) {
        return (StoredTable) tables.get(name);
    }

    /** Foreign keys that lead to a table, each with the table that has it. */
    List<Child> children(StoredTable parent) {
        var children = new ArrayList<Child>();
        for (Catalog.Table child : catalog.tables().values()) {
            for (Catalog.ForeignKey key : child.foreignKeys()) {
                if (key.parent() == parent.definition().id()) {
                    children.add(new Child(key, table(child.id())));
                }
            }
        }
        return children;
    }

    /** All defaults and checks, as written. */
    private static Set<String> expressions(Catalog catalog) {
        var expressions = new HashSet<String>();
        for (Catalog.Table table : catalog.tables().values()) {
            table.columns().forEach(column -> expressions.add(String.valueOf(column.defaultSql())));
            table.checks().forEach(check -> expressions.add(check.sql()));
        }
        return expressions;
    }

    /** @param known defaults and checks that may be such as this release cannot read; null for all */
    private void add(Catalog.Table definition, Catalog in, @Nullable Set<String> known) {
        var data = new CreateTableData();
        data.schema = own;
        data.tableName = definition.name();
        data.id = database.allocateObjectId();
        data.session = session;
        data.columns = new ArrayList<>();
        for (Catalog.Column column : definition.columns()) {
            data.columns.add(column(definition, column, in, known));
        }
        var table = new StoredTable(
                data, definition, in.statistics().get(definition.id()), workspace, rowNumbers, foreignKeys);
        definition.checks().forEach(check -> table.addConstraint(check(table, check, known)));
        own.add(table);
        tables.put(definition.name(), table);
        catalog = catalog.with(definition);
    }

    private Column column(Catalog.Table table, Catalog.Column definition, Catalog in, @Nullable Set<String> known) {
        var column = new Column(definition.name(), definition.type().info());
        column.setNullable(definition.isNullable());
        Catalog.Sequence sequence =
                definition.sequence() == null ? null : in.sequences().get(definition.sequence());
        if (sequence != null) {
            column.setDefaultExpression(session, new NextNumber(sequence, numbers));
        } else if (definition.defaultSql() != null) {
            setDefault(column, definition.type(), table.name(), definition.defaultSql(), known);
        }
        return column;
    }

    private void setDefault(Column column, ColumnType type, String table, String sql, @Nullable Set<String> known) {
        try {
            column.setDefaultExpression(session, TextInput.of(expression(sql, /* owner= */ null), type));
        } catch (DbException | SqlRefused e) {
            if (known != null && !known.contains(sql)) {
                throw e;
            }
            column.setDefaultExpression(
                    session,
                    new Unreadable(() -> new SqlRefused(
                            SqlState.NOT_SUPPORTED,
                            "this release cannot read the default of column \"" + column.getName() + "\" of relation \""
                                    + table + "\": " + sql,
                            0,
                            "ALTER TABLE " + quoted(table) + " ALTER COLUMN " + quoted(column.getName())
                                    + " SET DEFAULT ... gives it another one.")));
        }
    }

    private ConstraintCheck check(Table table, Catalog.Check definition, @Nullable Set<String> known) {
        var check = new ConstraintCheck(own, database.allocateObjectId(), definition.name(), table);
        var filter = new TableFilter(session, table, null, false, null, 0, null);
        check.setExpression(condition(filter, definition, known));
        check.setTableFilter(filter);
        return check;
    }

    private Expression condition(TableFilter filter, Catalog.Check definition, @Nullable Set<String> known) {
        try {
            Expression expression = expression(definition.sql(), filter.getTable());
            expression.mapColumns(filter, 0, Expression.MAP_INITIAL);
            return expression.optimize(session);
        } catch (DbException | SqlRefused e) {
            if (known != null && !known.contains(definition.sql())) {
                throw e;
            }
            String table = filter.getTable().getName();
            return new Unreadable(() -> new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "this release cannot read check constraint \"" + definition.name() + "\" of relation \"" + table
                            + "\": " + definition.sql(),
                    0,
                    "ALTER TABLE " + quoted(table) + " DROP CONSTRAINT " + quoted(definition.name())
                            + ", and add it anew in other words."));
        }
    }

    /** Whether a query returns any row. */
    boolean hasRows(String sql) {
        try (ResultInterface rows =
                session.prepareCommand(words(sql, /* owner= */ null)).executeQuery(1, 0, false)) {
            return rows.next();
        }
    }

    /** The value of an expression that is the same for all rows; null for null. */
    @Nullable
    Value constant(String sql, ColumnType type) {
        Expression expression =
                TextInput.of(expression(sql, /* owner= */ null), type).optimize(session);
        boolean isNow = expression.getType().getValueType() == Value.TIMESTAMP_TZ;
        if (!expression.isConstant() && !isNow) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "the default differs from row to row, and the table has rows: " + sql,
                    0,
                    "Add the column without a default, fill it, and set the default.");
        }
        Value value = expression.getValue(session);
        return Values.isNull(value) ? null : value.convertTo(type.info(), session);
    }

    /**
     * Translates a statement or an expression for H2.
     *
     * @param declared the parameter types that the client sent
     * @param owner the table whose columns an expression refers to; null for none
     */
    Dialect.Translated translate(List<Token> tokens, List<@Nullable SqlType> declared, @Nullable Table owner) {
        return words.translate(OperandTypes.of(tokens, declared, this::findTable, owner));
    }

    private @Nullable Table findTable(String name) {
        Table table = own.findTableOrView(session, name);
        return table != null ? table : database.getSchema(SHOWN).findTableOrView(session, name);
    }

    /** An expression in the library's words. */
    private String words(String sql, @Nullable Table owner) {
        return translate(Lexer.read(sql), List.of(), owner).sql();
    }

    /** An expression whose columns are not looked up yet. */
    Expression expression(String sql, @Nullable Table owner) {
        return new Parser(session).parseExpression(words(sql, owner));
    }

    private void add(Catalog.View view, boolean isNew) {
        views.add(view);
        String columns = view.columns().isEmpty()
                ? ""
                : view.columns().stream().map(Planner::quoted).collect(Collectors.joining(", ", "(", ")"));
        define((isNew ? "CREATE VIEW " : "CREATE FORCE VIEW ") + quoted(view.name()) + columns + " AS "
                + words(view.sql(), /* owner= */ null));
    }

    /** The view that was made last, or could not be made. */
    String lastView() {
        return views.isEmpty() ? "" : views.getLast().name();
    }

    /** Whether the library has given up its database, as it does when there is no memory left. */
    boolean isBroken() {
        return database.isClosing();
    }

    static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Tells tables that other rows are there than before: another transaction has begun, or one has gone back. */
    void touch() {
        tables.values().forEach(table -> ((StoredTable) table).touch());
    }

    /** A statement is over: what tables have shown to it is of no use any more. */
    void forgetShown() {
        holding.forEach(ShownTable::forget);
        holding.clear();
    }

    @Override
    public void close() {
        session.close();
    }
}
