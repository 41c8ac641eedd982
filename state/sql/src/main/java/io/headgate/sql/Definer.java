package io.headgate.sql;

import io.headgate.sql.Definition.Alteration;
import io.headgate.sql.Definition.Element;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link Definition} in the open transaction. What would change more rows than one commit can hold is
 * left as {@link Chore}s. Used once.
 */
final class Definer {
    private final ClientSession session;
    private final Workspace workspace;
    private final Planner planner;
    private final Catalog before;
    private Catalog catalog;

    /** Conditions that no row may fulfil, each with what is wrong then. */
    private final List<Objection> objections = new ArrayList<>();

    /** By id of the table. */
    private final Map<Integer, Rewrite> rewrites = new TreeMap<>();

    /** Indexes that a chore has yet to fill. */
    private final List<Catalog.Index> unfilled = new ArrayList<>();

    private record Objection(String query, SqlRefused reason) {}

    Definer(ClientSession session) {
        this.session = session;
        workspace = session.workspace();
        planner = session.planner();
        before = session.catalog();
        catalog = before;
    }

    SqlAnswer run(Definition definition) {
        String tag = define(definition);
        if (catalog.equals(before) && rewrites.isEmpty()) {
            return Answers.done(tag);
        }
        rewrites.forEach((id, rewrite) -> rewrite.take(Objects.requireNonNull(catalog.table(id))));
        follow(definition);
        rewrites.values().forEach(Rewrite::putBack);
        for (Objection objection : objections) {
            if (planner.hasRows(objection.query())) {
                throw objection.reason();
            }
        }
        workspace.put(Keys.CATALOG, CatalogCodec.encode(catalog));
        return Answers.done(tag);
    }

    /** Indexes that it has made, and that are filled after the commit. */
    List<Catalog.Index> unfilled() {
        return unfilled;
    }

    private void follow(Definition definition) {
        try {
            planner.follow(catalog, /* isNew= */ true);
        } catch (RuntimeException e) {
            SqlRefused refused = new Refusals(List.of(), /* translated= */ null).of(e);
            boolean isGone =
                    refused.state() == SqlState.UNDEFINED_COLUMN || refused.state() == SqlState.UNDEFINED_TABLE;
            if (isGone
                    && !(definition instanceof Definition.CreateView)
                    && !catalog.views().isEmpty()) {
                throw new SqlRefused(
                        SqlState.DEPENDENT_OBJECTS,
                        "view \"" + planner.lastView() + "\" depends on this: " + refused.getMessage(),
                        0,
                        "Drop the view first.");
            }
            throw refused;
        }
    }

    /**
     * At every level: a row that another one has added meanwhile has not been looked at. Whoever adds one later depends
     * on the new list of tables.
     */
    private void dependOnRows(Catalog.Table table) {
        workspace.dependOn(Keys.rows(table.id()));
    }

    private String define(Definition definition) {
        return switch (definition) {
            case Definition.CreateTable create -> {
                if (isFree(create.name(), create.ifNotExists())) {
                    catalog = TableMaker.create(catalog, create);
                }
                yield "CREATE TABLE";
            }
            case Definition.CreateIndex create -> {
                create(create);
                yield "CREATE INDEX";
            }
            case Definition.CreateView view -> {
                create(view);
                yield "CREATE VIEW";
            }
            case Definition.CreateSequence create -> {
                create(create);
                yield "CREATE SEQUENCE";
            }
            case Definition.AlterTable alter -> {
                alter(alter);
                yield "ALTER TABLE";
            }
            case Definition.RenameIndex rename -> {
                rename(rename);
                yield "ALTER INDEX";
            }
            case Definition.Truncate truncate -> {
                truncate(truncate.names());
                yield "TRUNCATE TABLE";
            }
            case Definition.Drop drop -> {
                drop.names().forEach(name -> drop(drop, name));
                yield "DROP " + drop.kind();
            }
        };
    }

    /** Whether nothing has this name. */
    private boolean isFree(String name, boolean ifNotExists) {
        boolean isThere = catalog.tables().containsKey(name)
                || catalog.view(name) != null
                || catalog.sequences().containsKey(name)
                || indexNames().contains(name);
        if (isThere && !ifNotExists) {
            throw new SqlRefused(SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
        return !isThere;
    }

    private Set<String> indexNames() {
        var names = new HashSet<String>();
        for (Catalog.Table table : catalog.tables().values()) {
            table.indexes().forEach(index -> names.add(index.name()));
            if (table.primaryKey() != null) {
                names.add(table.primaryKey().name());
            }
        }
        return names;
    }

    private Catalog.Table table(String name) {
        Catalog.Table table = catalog.tables().get(name);
        if (table == null) {
            throw new SqlRefused(SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
        }
        return table;
    }

    private void create(Definition.CreateIndex create) {
        Catalog.Table table = table(create.table());
        var parts = new ArrayList<Catalog.Part>();
        var words = new ArrayList<String>();
        words.add(table.name());
        for (Definition.OrderedName column : create.columns()) {
            Catalog.Column found = TableMaker.column(table, column.column());
            TableMaker.checkOrdered(found);
            parts.add(new Catalog.Part(found.number(), column.isDescending()));
            words.add(column.column());
        }
        words.add("idx");
        String name = create.name() == null ? TableMaker.unused(String.join("_", words), indexNames()) : create.name();
        if (isFree(name, create.ifNotExists())) {
            var index = new Catalog.Index(
                    catalog.nextId(), name, parts, create.isUnique(), /* isConstraint= */ false, /* isReady= */ false);
            catalog = catalog.withNextId(catalog.nextId() + 1);
            fill(table, index);
        }
    }

    /** Adds an index. Its rows are written into it here if there are few, or by a chore. */
    private void fill(Catalog.Table table, Catalog.Index index) {
        var indexes = new ArrayList<>(table.indexes());
        indexes.removeIf(other -> other.id() == index.id());
        boolean isFilled = Chore.fillHere(workspace, table, index);
        if (!isFilled) {
            session.checkOutsideOfBlock("an index on so many rows");
            workspace.put(Keys.chore(index.id()), new Chore.Fill(table.id(), Bytes.EMPTY).encode());
            unfilled.add(index);
        }
        indexes.add(isFilled ? index.ready() : index);
        catalog = catalog.with(table.withIndexes(indexes));
    }

    private void create(Definition.CreateView create) {
        var views = new ArrayList<>(catalog.views());
        if (create.orReplace()) {
            views.removeIf(view -> view.name().equals(create.name()));
        } else {
            isFree(create.name(), /* ifNotExists= */ false);
        }
        views.add(new Catalog.View(create.name(), create.columns(), create.sql()));
        catalog = catalog.withViews(views);
    }

    private void create(Definition.CreateSequence create) {
        if (isFree(create.name(), create.ifNotExists())) {
            var sequence = new Catalog.Sequence(
                    catalog.nextId(), create.name(), create.start(), create.increment(), /* owner= */ null);
            catalog = catalog.withNextId(catalog.nextId() + 1).withSequences(all -> {
                all.put(create.name(), sequence);
                return all;
            });
        }
    }

    private void truncate(List<String> names) {
        for (String name : names) {
            Catalog.Table table = table(name);
            for (Catalog.Table child : catalog.tables().values()) {
                boolean isChild = child.foreignKeys().stream().anyMatch(key -> key.parent() == table.id());
                if (isChild && !names.contains(child.name())) {
                    throw new SqlRefused(
                            SqlState.NOT_SUPPORTED,
                            "cannot truncate a table referenced in a foreign key constraint: table \"" + child.name()
                                    + "\" references \"" + name + "\"");
                }
            }
            clear(Keys.rows(table.id()), table.id(), /* isIndex= */ false);
            table.indexes().forEach(index -> clear(Keys.entries(index.id()), index.id(), /* isIndex= */ true));
            renumber(table);
        }
    }

    /** Rows that a chore has yet to remove must not be found: the table goes on under other numbers. */
    private void renumber(Catalog.Table table) {
        int id = catalog.nextId();
        var indexes = new ArrayList<Catalog.Index>();
        for (Catalog.Index index : table.indexes()) {
            indexes.add(new Catalog.Index(
                    id + 1 + indexes.size(),
                    index.name(),
                    index.parts(),
                    index.isUnique(),
                    index.isConstraint(),
                    /* isReady= */ true));
        }
        catalog = catalog.withNextId(id + 1 + indexes.size())
                .with(new Catalog.Table(
                        id,
                        table.name(),
                        table.columns(),
                        table.nextColumn(),
                        table.primaryKey(),
                        indexes,
                        table.checks(),
                        table.foreignKeys()))
                .withTables(tables -> {
                    tables.replaceAll((_, child) -> withParent(child, table.id(), id));
                    return tables;
                });
    }

    private static Catalog.Table withParent(Catalog.Table child, int from, int to) {
        return withForeignKeys(
                child,
                child.foreignKeys().stream()
                        .map(key -> key.parent() != from
                                ? key
                                : new Catalog.ForeignKey(
                                        key.name(),
                                        key.columns(),
                                        to,
                                        key.parentColumns(),
                                        key.onDelete(),
                                        key.onUpdate()))
                        .toList());
    }

    private static Catalog.Table withForeignKeys(Catalog.Table table, List<Catalog.ForeignKey> keys) {
        return new Catalog.Table(
                table.id(),
                table.name(),
                table.columns(),
                table.nextColumn(),
                table.primaryKey(),
                table.indexes(),
                table.checks(),
                keys);
    }

    private void clear(KeyRange range, int id, boolean isIndex) {
        if (!Chore.clearHere(workspace, range)) {
            workspace.put(Keys.chore(id), new Chore.Clear(isIndex).encode());
        }
    }

    private void drop(Definition.Drop drop, String name) {
        boolean isThere = switch (drop.kind()) {
            case TABLE -> catalog.tables().containsKey(name);
            case INDEX -> indexNames().contains(name);
            case VIEW -> catalog.view(name) != null;
            case SEQUENCE -> catalog.sequences().containsKey(name);
        };
        if (!isThere) {
            if (!drop.ifExists()) {
                throw new SqlRefused(
                        SqlState.UNDEFINED_TABLE,
                        drop.kind().name().toLowerCase(java.util.Locale.ROOT) + " \"" + name + "\" does not exist");
            }
            return;
        }
        switch (drop.kind()) {
            case TABLE -> dropTable(catalog.tables().get(name), drop.isCascade());
            case INDEX -> dropIndex(name);
            case VIEW ->
                catalog = catalog.withViews(catalog.views().stream()
                        .filter(view -> !view.name().equals(name))
                        .toList());
            case SEQUENCE -> dropSequence(name);
        }
    }

    private void dropTable(Catalog.@Nullable Table table, boolean isCascade) {
        if (table == null) {
            return;
        }
        catalog = catalog.withTables(tables -> {
            tables.remove(table.name());
            for (Catalog.Table child : List.copyOf(tables.values())) {
                List<Catalog.ForeignKey> others = child.foreignKeys().stream()
                        .filter(key -> key.parent() != table.id())
                        .toList();
                if (others.size() != child.foreignKeys().size() && !isCascade) {
                    throw new SqlRefused(
                            SqlState.DEPENDENT_OBJECTS,
                            "cannot drop table " + table.name() + " because other objects depend on it",
                            0,
                            "Use DROP ... CASCADE to drop the foreign keys of table " + child.name() + " too.");
                }
                tables.put(child.name(), withForeignKeys(child, others));
            }
            return tables;
        });
        for (Catalog.Sequence sequence : List.copyOf(catalog.sequences().values())) {
            if (table.name().equals(sequence.owner())) {
                removeSequence(sequence);
            }
        }
        clear(Keys.rows(table.id()), table.id(), /* isIndex= */ false);
        table.indexes().forEach(index -> clear(Keys.entries(index.id()), index.id(), /* isIndex= */ true));
    }

    private void dropSequence(String name) {
        for (Catalog.Table table : catalog.tables().values()) {
            if (table.columns().stream().anyMatch(column -> name.equals(column.sequence()))) {
                throw new SqlRefused(
                        SqlState.DEPENDENT_OBJECTS,
                        "cannot drop sequence " + name + " because table " + table.name() + " depends on it");
            }
        }
        Catalog.Sequence sequence = catalog.sequences().get(name);
        if (sequence != null) {
            removeSequence(sequence);
        }
    }

    private void removeSequence(Catalog.Sequence sequence) {
        catalog = catalog.withSequences(all -> {
            all.remove(sequence.name());
            return all;
        });
        workspace.delete(Keys.sequence(sequence.id()));
    }

    private void dropIndex(String name) {
        for (Catalog.Table table : List.copyOf(catalog.tables().values())) {
            for (Catalog.Index index : table.indexes()) {
                if (index.name().equals(name)) {
                    if (index.isConstraint()) {
                        throw neededBy(table, name);
                    }
                    remove(table, index);
                    checkParents();
                    return;
                }
            }
            if (table.primaryKey() != null && table.primaryKey().name().equals(name)) {
                throw neededBy(table, name);
            }
        }
    }

    private static SqlRefused neededBy(Catalog.Table table, String index) {
        return new SqlRefused(
                SqlState.DEPENDENT_OBJECTS,
                "cannot drop index " + index + " because constraint " + index + " on table " + table.name()
                        + " requires it",
                0,
                "You can drop the constraint instead.");
    }

    private void remove(Catalog.Table table, Catalog.Index index) {
        catalog = catalog.with(table.withIndexes(table.indexes().stream()
                .filter(other -> other.id() != index.id())
                .toList()));
        clear(Keys.entries(index.id()), index.id(), /* isIndex= */ true);
    }

    private void alter(Definition.AlterTable alter) {
        if (alter.ifExists() && !catalog.tables().containsKey(alter.name())) {
            return;
        }
        String name = alter.name();
        for (Alteration alteration : alter.alterations()) {
            Catalog.Table table = table(name);
            switch (alteration) {
                case Alteration.AddColumn add -> add(table, add);
                case Alteration.DropColumn drop -> drop(table, drop);
                case Alteration.AddConstraint(var constraint) -> add(table, constraint);
                case Alteration.DropConstraint drop -> drop(table, drop);
                case Alteration.RenameColumn(var from, var to) -> rename(table, from, to);
                case Alteration.RenameConstraint(var from, var to) -> renameConstraint(table, from, to);
                case Alteration.RenameTable(var to) -> {
                    isFree(to, /* ifNotExists= */ false);
                    rename(table, to);
                    name = to;
                }
                case Alteration.SetDefault(var column, var sql) ->
                    replace(
                            table,
                            TableMaker.column(table, column),
                            TableMaker.column(table, column).withDefault(sql));
                case Alteration.SetType retype -> retype(table, retype);
                case Alteration.SetNullable(var column, var isNullable) -> {
                    Catalog.Column found = TableMaker.column(table, column);
                    replace(table, found, found.withNullable(isNullable));
                    if (!isNullable) {
                        object(
                                table,
                                Planner.quoted(column) + " is null",
                                SqlState.NOT_NULL_VIOLATION,
                                "column \"" + column + "\" of relation \"" + table.name() + "\" contains null values");
                    }
                }
            }
        }
    }

    private Rewrite rewrite(Catalog.Table table) {
        return rewrites.computeIfAbsent(table.id(), id -> new Rewrite(workspace, planner, id));
    }

    /** Rows stay as they are if the new type has all values of the old one. */
    private void retype(Catalog.Table table, Alteration.SetType retype) {
        Catalog.Column column = TableMaker.column(table, retype.column());
        ColumnType type = retype.type();
        if (column.sequence() != null && !type.isWhole()) {
            throw new SqlRefused(
                    SqlState.INVALID_PARAMETER, "identity column type must be smallint, integer, or bigint");
        }
        Catalog.Index primary = table.primaryKey();
        if ((primary != null && has(primary, column))
                || table.indexes().stream().anyMatch(index -> has(index, column))) {
            TableMaker.checkOrdered(column.withType(type));
        }
        replace(table, column, column.withType(type));
        if (retype.using() == null && type.includes(column.type())) {
            return;
        }
        for (Catalog.Table child : catalog.tables().values()) {
            for (Catalog.ForeignKey key : child.foreignKeys()) {
                if ((child.id() == table.id() && key.columns().contains(column.number()))
                        || (key.parent() == table.id() && key.parentColumns().contains(column.number()))) {
                    throw new SqlRefused(
                            SqlState.DEPENDENT_OBJECTS,
                            "constraint " + key.name() + " on table " + child.name() + " depends on the type of column "
                                    + column.name(),
                            0,
                            "Drop the constraint first, and add it again when both columns have their new type.");
                }
            }
        }
        Rewrite rewrite = rewrite(table);
        if (retype.using() != null) {
            rewrite.use(column.number(), retype.using());
        }
    }

    private void object(Catalog.Table table, String condition, SqlState state, String message) {
        dependOnRows(table);
        objections.add(new Objection(
                "select 1 from " + Planner.quoted(table.name()) + " where " + condition,
                new SqlRefused(state, message)));
    }

    private void replace(Catalog.Table table, Catalog.Column from, Catalog.Column to) {
        var columns = new ArrayList<>(table.columns());
        columns.set(columns.indexOf(from), to);
        catalog = catalog.with(table.withColumns(columns));
    }

    private boolean isEmpty(Catalog.Table table) {
        boolean isEmpty = !workspace.scan(Keys.rows(table.id())).next();
        if (isEmpty) {
            dependOnRows(table);
        }
        return isEmpty;
    }

    private void add(Catalog.Table table, Alteration.AddColumn add) {
        var column = (Element.Column) add.elements().getFirst();
        if (add.ifNotExists() && table.column(column.name()) != null) {
            return;
        }
        catalog = TableMaker.extend(catalog, table, List.of(column));
        Catalog.Table extended = table(table.name());
        Catalog.Column added = TableMaker.column(extended, column.name());
        if (!isEmpty(table)) {
            if (added.sequence() != null) {
                throw new SqlRefused(
                        SqlState.NOT_SUPPORTED,
                        "a column with numbers of its own cannot be added to a table that has rows",
                        0,
                        "Add a plain column, fill it, and set its default.");
            }
            Value missing = column.defaultSql() == null ? null : planner.constant(column.defaultSql(), column.type());
            if (missing == null && !column.isNullable()) {
                throw new SqlRefused(
                        SqlState.NOT_NULL_VIOLATION,
                        "column \"" + column.name() + "\" of relation \"" + table.name() + "\" contains null values");
            }
            replace(
                    extended,
                    added,
                    new Catalog.Column(
                            added.number(),
                            added.name(),
                            added.type(),
                            added.isNullable(),
                            added.defaultSql(),
                            added.sequence(),
                            added.isAlways(),
                            missing == null ? null : RowCodec.encode(new Value[] {missing})));
        }
        for (Element constraint : add.elements().subList(1, add.elements().size())) {
            add(table(table.name()), constraint);
        }
    }

    private void drop(Catalog.Table table, Alteration.DropColumn drop) {
        Catalog.Column column = table.column(drop.column());
        if (column == null && drop.ifExists()) {
            return;
        }
        Catalog.Column found = TableMaker.column(table, drop.column());
        Catalog.Index primary = table.primaryKey();
        boolean isKey = primary != null && has(primary, found);
        boolean isParent = catalog.tables().values().stream()
                .flatMap(child -> child.foreignKeys().stream())
                .anyMatch(
                        key -> key.parent() == table.id() && key.parentColumns().contains(found.number()));
        if (isKey || isParent || table.columns().size() == 1) {
            throw new SqlRefused(
                    SqlState.DEPENDENT_OBJECTS,
                    "cannot drop column " + drop.column() + " of table " + table.name()
                            + " because a key depends on it, or it is the only one");
        }
        for (Catalog.Index index : table.indexes()) {
            if (has(index, found)) {
                remove(table(table.name()), index);
            }
        }
        Catalog.Table rest = table(table.name());
        catalog = catalog.with(new Catalog.Table(
                rest.id(),
                rest.name(),
                rest.columns().stream().filter(other -> !other.equals(found)).toList(),
                rest.nextColumn(),
                rest.primaryKey(),
                rest.indexes(),
                rest.checks().stream()
                        .filter(check -> Lexer.read(check.sql()).stream()
                                .noneMatch(
                                        token -> token.isName() && token.text().equals(found.name())))
                        .toList(),
                rest.foreignKeys().stream()
                        .filter(key -> !key.columns().contains(found.number()))
                        .toList()));
    }

    private static boolean has(Catalog.Index index, Catalog.Column column) {
        return index.parts().stream().anyMatch(part -> part.column() == column.number());
    }

    private void add(Catalog.Table table, Element constraint) {
        catalog = TableMaker.extend(catalog, table, List.of(constraint));
        Catalog.Table extended = table(table.name());
        switch (constraint) {
            case Element.Column _ -> throw new IllegalStateException("a column is no constraint");
            case Element.Key key
            when key.isPrimary() -> {
                Rewrite _ = rewrite(table);
            }
            case Element.Key _ -> fill(extended, extended.indexes().getLast());
            case Element.Check _ -> {
                Catalog.Check check = extended.checks().getLast();
                object(
                        extended,
                        "not (" + check.sql() + ")",
                        SqlState.CHECK_VIOLATION,
                        "check constraint \"" + check.name() + "\" of relation \"" + table.name()
                                + "\" is violated by some row");
            }
            case Element.Foreign _ -> {
                Catalog.ForeignKey key = extended.foreignKeys().getLast();
                object(
                        extended,
                        orphans(extended, key),
                        SqlState.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \"" + table.name() + "\" violates foreign key constraint \""
                                + key.name() + "\"");
            }
        }
    }

    private String orphans(Catalog.Table table, Catalog.ForeignKey key) {
        Catalog.Table parent = catalog.table(key.parent());
        if (parent == null) {
            throw new IllegalStateException("there is no table " + key.parent());
        }
        dependOnRows(parent);
        String child = Planner.quoted(table.name()) + ".";
        var present = new ArrayList<String>();
        var same = new ArrayList<String>();
        for (int i = 0; i < key.columns().size(); i++) {
            String column =
                    child + Planner.quoted(table.column(key.columns().get(i)).name());
            present.add(column + " is not null");
            same.add("p."
                    + Planner.quoted(parent.column(key.parentColumns().get(i)).name()) + " = " + column);
        }
        return String.join(" and ", present) + " and not exists (select 1 from " + Planner.quoted(parent.name())
                + " p where " + String.join(" and ", same) + ")";
    }

    private void drop(Catalog.Table table, Alteration.DropConstraint drop) {
        String name = drop.constraint();
        if (!TableMaker.constraintNames(table).contains(name)) {
            if (drop.ifExists()) {
                return;
            }
            throw noConstraint(table, name);
        }
        Catalog.Index primary = table.primaryKey();
        boolean isPrimary = primary != null && primary.name().equals(name);
        Catalog.Index unique = table.indexes().stream()
                .filter(index -> index.name().equals(name))
                .findFirst()
                .orElse(null);
        if (isPrimary) {
            Rewrite _ = rewrite(table);
        }
        if (unique != null) {
            remove(table, unique);
        }
        Catalog.Table rest = table(table.name());
        catalog = catalog.with(new Catalog.Table(
                rest.id(),
                rest.name(),
                rest.columns(),
                rest.nextColumn(),
                isPrimary ? null : primary,
                rest.indexes(),
                rest.checks().stream()
                        .filter(check -> !check.name().equals(name))
                        .toList(),
                rest.foreignKeys().stream()
                        .filter(key -> !key.name().equals(name))
                        .toList()));
        checkParents();
    }

    /** Foreign keys need a key to lead to. */
    private void checkParents() {
        for (Catalog.Table child : catalog.tables().values()) {
            for (Catalog.ForeignKey key : child.foreignKeys()) {
                Catalog.Table parent = catalog.table(key.parent());
                if (parent != null && ForeignKeys.parentIndex(parent, key.parentColumns()) == null) {
                    throw new SqlRefused(
                            SqlState.DEPENDENT_OBJECTS,
                            "constraint " + key.name() + " on table " + child.name() + " depends on this");
                }
            }
        }
    }

    private void rename(Catalog.Table table, String to) {
        catalog = catalog.withTables(tables -> {
                    tables.remove(table.name());
                    tables.put(
                            to,
                            new Catalog.Table(
                                    table.id(),
                                    to,
                                    table.columns(),
                                    table.nextColumn(),
                                    table.primaryKey(),
                                    table.indexes(),
                                    table.checks(),
                                    table.foreignKeys()));
                    return tables;
                })
                .withSequences(all -> {
                    all.replaceAll((_, sequence) -> table.name().equals(sequence.owner())
                            ? new Catalog.Sequence(
                                    sequence.id(), sequence.name(), sequence.start(), sequence.increment(), to)
                            : sequence);
                    return all;
                });
    }

    private void rename(Definition.RenameIndex rename) {
        for (Catalog.Table table : catalog.tables().values()) {
            Catalog.Index primary = table.primaryKey();
            if ((primary != null && primary.name().equals(rename.name()))
                    || table.indexes().stream().anyMatch(index -> index.name().equals(rename.name()))) {
                isFree(rename.to(), /* ifNotExists= */ false);
                renameConstraint(table, rename.name(), rename.to());
                return;
            }
        }
        if (!rename.ifExists()) {
            throw new SqlRefused(SqlState.UNDEFINED_TABLE, "relation \"" + rename.name() + "\" does not exist");
        }
    }

    /** Indexes and constraints share their names. */
    private void renameConstraint(Catalog.Table table, String from, String to) {
        Set<String> names = TableMaker.constraintNames(table);
        if (!names.contains(from)) {
            throw noConstraint(table, from);
        }
        if (names.contains(to)) {
            throw new SqlRefused(
                    SqlState.DUPLICATE_OBJECT,
                    "constraint \"" + to + "\" for relation \"" + table.name() + "\" already exists");
        }
        UnaryOperator<String> renamed = name -> name.equals(from) ? to : name;
        Catalog.Index primary = table.primaryKey();
        catalog = catalog.with(new Catalog.Table(
                table.id(),
                table.name(),
                table.columns(),
                table.nextColumn(),
                primary == null ? null : primary.withName(renamed.apply(primary.name())),
                table.indexes().stream()
                        .map(index -> index.withName(renamed.apply(index.name())))
                        .toList(),
                table.checks().stream()
                        .map(check -> new Catalog.Check(renamed.apply(check.name()), check.sql()))
                        .toList(),
                table.foreignKeys().stream()
                        .map(key -> key.withName(renamed.apply(key.name())))
                        .toList()));
    }

    private static SqlRefused noConstraint(Catalog.Table table, String name) {
        return new SqlRefused(
                SqlState.UNDEFINED_OBJECT,
                "constraint \"" + name + "\" of relation \"" + table.name() + "\" does not exist");
    }

    private void rename(Catalog.Table table, String from, String to) {
        if (table.column(to) != null) {
            throw new SqlRefused(
                    SqlState.DUPLICATE_COLUMN,
                    "column \"" + to + "\" of relation \"" + table.name() + "\" already exists");
        }
        Catalog.Column column = TableMaker.column(table, from);
        replace(table, column, column.withName(to));
        Catalog.Table renamed = table(table.name());
        catalog = catalog.with(new Catalog.Table(
                renamed.id(),
                renamed.name(),
                renamed.columns(),
                renamed.nextColumn(),
                renamed.primaryKey(),
                renamed.indexes(),
                renamed.checks().stream()
                        .map(check -> new Catalog.Check(check.name(), renamed(check.sql(), from, to)))
                        .toList(),
                renamed.foreignKeys()));
    }

    /** An expression in which a column has another name. */
    private static String renamed(String sql, String from, String to) {
        var text = new StringBuilder();
        int copied = 0;
        for (Token token : Lexer.read(sql)) {
            if (token.isName() && token.text().equals(from)) {
                text.append(sql, copied, token.from()).append(Shapes.shown(to));
                copied = token.to();
            }
        }
        return text.append(sql.substring(copied)).toString();
    }
}
