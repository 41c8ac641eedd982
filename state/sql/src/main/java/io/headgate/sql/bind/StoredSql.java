package io.headgate.sql.bind;

import io.headgate.sql.bind.text.TextEdits;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.datetime.IsoDateTimes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a view's query or of an expression in a table definition, with the objects that it refers to.
 *
 * <p>The catalog stores the {@link #qualified} text, which means the same in every session and after tables gain
 * columns. To rename an object, bind the stored text against the catalog before the change, and store the result of the
 * matching method. Immutable.
 */
public final class StoredSql {
    private final String text;
    private final boolean isQuery;
    private final List<DataType.Field> columns;
    private final List<TextReference> references;
    private final BindContext context;

    private StoredSql(
            String text,
            boolean isQuery,
            List<DataType.Field> columns,
            List<TextReference> references,
            BindContext context) {
        this.text = text;
        this.isQuery = isQuery;
        this.columns = columns;
        this.references = references;
        this.context = context;
    }

    /** Binds the query of a view. The positions of errors count from the start of the text. */
    public static StoredSql ofQuery(String sql, BindContext context) {
        var references = new ArrayList<TextReference>();
        BoundStatement bound = Binder.statement(SqlParser.query(sql), new StatementState(context, references));
        if (bound.writes()) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "views must not contain data-modifying statements in WITH");
        }
        return new StoredSql(sql, /* isQuery= */ true, bound.columns(), references, context);
    }

    /** Binds an expression as {@link Binder#tableExpression} does. */
    public static StoredSql ofExpression(
            String sql,
            @Nullable TableDefinition table,
            TableExpressionKind kind,
            @Nullable DataType target,
            int modifier,
            BindContext context) {
        var references = new ArrayList<TextReference>();
        SqlExpression parsed = SqlParser.expression(sql);
        Expr bound = new TableExpressionBinder(new StatementState(context, references), kind)
                .bind(parsed, table, target, modifier)
                .expression();
        var column = new DataType.Field(Binder.columnName(parsed), bound.type(), bound.modifier());
        return new StoredSql(sql, /* isQuery= */ false, List.of(column), references, context);
    }

    /** Returns the result columns of a query, or the one of an expression. */
    public List<DataType.Field> columns() {
        return columns;
    }

    /** Returns the relations in {@code FROM}, in {@code regclass} literals, and whose row types are named. */
    public Set<Integer> relationOids() {
        var oids = new TreeSet<Integer>();
        all(TextReference.Relation.class)
                .forEach(reference -> oids.add(reference.relation().oid()));
        all(TextReference.Literal.class)
                .forEach(literal -> relation(literal).ifPresent(found -> oids.add(found.oid())));
        userTypes()
                .filter(DataType::isRow)
                .forEach(type -> context.catalog()
                        .relation(type.definition().schema(), type.name())
                        .ifPresent(found -> oids.add(found.oid())));
        return oids;
    }

    /** Returns the numbers of the columns of a relation that the text uses. */
    public Set<Integer> columnNumbers(int relationOid) {
        Stream<TextReference.StoredColumn> named =
                columnReferences().map(TextReference.Column::stored).filter(Objects::nonNull);
        return Stream.concat(named, all(TextReference.IndirectColumn.class).map(TextReference.IndirectColumn::stored))
                .filter(column -> column.relation() == relationOid)
                .map(TextReference.StoredColumn::number)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the indexes of the primary keys without which a grouped query would be invalid. */
    public Set<Integer> primaryKeyOids() {
        return all(TextReference.GroupedKey.class)
                .map(TextReference.GroupedKey::index)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the enum and row types that the text names or has literals of. An array counts as its element. */
    public Set<Integer> typeOids() {
        return userTypes().map(DataType::oid).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the text with qualified names, {@code *} expanded, and literals that depend on no setting. */
    public String qualified() {
        var edits = new TextEdits(text);
        var hidden = new HashSet<Integer>();
        var underStar = new HashSet<Integer>();
        Set<Integer> listItems = all(TextReference.ListItem.class)
                .map(TextReference.ListItem::position)
                .collect(Collectors.toSet());
        for (TextReference reference : references) {
            switch (reference) {
                case TextReference.Relation(int position, CatalogRelation relation, boolean _) ->
                    edits.replace(position, qualifiedName(relation.schema(), relation.name()));
                case TextReference.Column column
                when column.isSpelled() -> edits.replace(column.position(), spelling(column, column.name()));
                case TextReference.Star star
                when star.columns().stream().allMatch(TextReference.Column::isSpelled) -> expand(star, edits);
                case TextReference.Star star ->
                    Stream.concat(
                                    star.columns().stream().map(TextReference.Column::stored),
                                    all(TextReference.IndirectColumn.class).map(TextReference.IndirectColumn::stored))
                            .filter(Objects::nonNull)
                            .forEach(column -> underStar.add(column.relation()));
                case TextReference.WholeRow(int position, String name)
                when isQuery && !listItems.contains(position) ->
                    edits.replace(position, Identifiers.quote(name) + ".* ");
                case TextReference.GroupedResult(int position, int number) ->
                    edits.replace(position, Integer.toString(number));
                case TextReference.AliasedJoin join -> hidden.addAll(join.tables());
                case TextReference.NaturalJoin join -> fixColumns(join, edits);
                case TextReference.Type(int position, DataType type)
                when isUserType(type) -> {
                    DataType.Definition named = element(type).definition();
                    replaceType(position, type, named.schema(), named.name(), edits);
                }
                case TextReference.Literal literal
                when edits.isString(literal.position()) ->
                    portableText(literal)
                            .ifPresent(value -> edits.replace(literal.position(), Identifiers.quoteLiteral(value)));
                default -> {}
            }
        }
        all(TextReference.Relation.class)
                .filter(table -> hidden.contains(table.position())
                        || underStar.contains(table.relation().oid()))
                .forEach(table -> fixColumns(table, edits));
        return edits.apply();
    }

    /** Returns the text without the schemas of the objects that the search path finds. */
    public String forDisplay() {
        var edits = new TextEdits(text);
        SchemaCatalog catalog = context.catalog();
        all(TextReference.Relation.class)
                .forEach(each -> edits.replace(each.position(), catalog.displayName(each.relation())));
        all(TextReference.Literal.class)
                .forEach(each -> relation(each)
                        .ifPresent(found ->
                                edits.replace(each.position(), Identifiers.quoteLiteral(catalog.displayName(found)))));
        all(TextReference.Type.class)
                .filter(each -> isUserType(each.type()))
                .filter(each -> catalog.type(null, element(each.type()).name())
                        .filter(element(each.type())::isSame)
                        .isPresent())
                .forEach(each -> replaceType(
                        each.position(), each.type(), null, element(each.type()).name(), edits));
        return edits.apply();
    }

    /** Returns the text for a relation, and its row type, with another schema or name. */
    public String withRelationRenamed(int oid, String schema, String name) {
        var edits = new TextEdits(text);
        String renamed = qualifiedName(schema, name);
        all(TextReference.Relation.class)
                .filter(each -> each.relation().oid() == oid)
                .forEach(each -> {
                    // The old name lives on as an alias, because columns are qualified with it.
                    String oldName = each.relation().name();
                    boolean needsAlias =
                            !each.hasAlias() && !oldName.equals(name) && !edits.follows(each.position(), "table");
                    edits.replace(each.position(), needsAlias ? renamed + " " + Identifiers.quote(oldName) : renamed);
                });
        all(TextReference.Literal.class)
                .filter(each ->
                        relation(each).filter(found -> found.oid() == oid).isPresent())
                .forEach(each -> edits.replace(each.position(), Identifiers.quoteLiteral(renamed)));
        renameType(ObjectIds.rowType(oid), schema, name, edits);
        return edits.apply();
    }

    /** Returns the text for a column with another name. The result columns keep their names. */
    public String withColumnRenamed(int relationOid, int number, String name) {
        var renamed = new TextReference.StoredColumn(relationOid, number, /* isAliased= */ false);
        var edits = new TextEdits(text);
        Stream<TextReference.Column> unexpanded =
                all(TextReference.Star.class).flatMap(star -> star.columns().stream());
        if (all(TextReference.IndirectColumn.class)
                        .anyMatch(each -> each.stored().equals(renamed))
                || unexpanded.anyMatch(each -> renamed.equals(each.stored()))) {
            throw SqlException.unsupported("renaming a column that a view uses without naming it");
        }
        var positions = new HashSet<Integer>();
        all(TextReference.Column.class)
                .filter(each -> renamed.equals(each.stored()))
                .forEach(each -> {
                    positions.add(each.position());
                    edits.replace(each.position(), each.isSpelled() ? spelling(each, name) : Identifiers.quote(name));
                });
        all(TextReference.ImplicitName.class)
                .filter(each -> positions.contains(each.position()))
                .forEach(each -> edits.insert(each.end(), " AS " + Identifiers.quote(each.name())));
        return edits.apply();
    }

    public String withTypeRenamed(int oid, String schema, String name) {
        var edits = new TextEdits(text);
        renameType(oid, schema, name, edits);
        return edits.apply();
    }

    /** Returns the text for an enum type in which one label has changed. */
    public String withLabelRenamed(int typeOid, String label, String renamed) {
        var edits = new TextEdits(text);
        Function<Object, @Nullable Object> rename = value ->
                value instanceof EnumValue old && old.label().equals(label) ? old.with(renamed, old.order()) : value;
        all(TextReference.Literal.class)
                .filter(each -> element(each.value().type()).oid() == typeOid)
                .forEach(each -> {
                    Object value = Objects.requireNonNull(each.value().value());
                    Object changed = value instanceof ArrayValue array
                            ? array.map(rename)
                            : Objects.requireNonNull(rename.apply(value));
                    edits.replace(
                            each.position(),
                            Identifiers.quoteLiteral(each.value().type().codec().format(changed, context.values())));
                });
        return edits.apply();
    }

    private void renameType(int oid, String schema, String name, TextEdits edits) {
        all(TextReference.Type.class)
                .filter(each -> element(each.type()).oid() == oid)
                .forEach(each -> replaceType(each.position(), each.type(), schema, name, edits));
    }

    /** An array type is written either with brackets after the element's name, or with an underscore before it. */
    private static void replaceType(
            int position, DataType type, @Nullable String schema, String element, TextEdits edits) {
        boolean hasUnderscore = type.isArray() && edits.lastPart(position).equals(type.name());
        String name = hasUnderscore ? "_" + element : element;
        edits.replace(position, schema == null ? Identifiers.quote(name) : qualifiedName(schema, name));
    }

    private void expand(TextReference.Star star, TextEdits edits) {
        if (star.columns().isEmpty()) {
            return;
        }
        String list = star.columns().stream()
                .map(column -> spelling(column, column.name()))
                .collect(Collectors.joining(", "));
        edits.replace(star.position(), edits.is(star.position(), "table") ? "SELECT " + list + " FROM" : list);
    }

    /**
     * Replaces a table with a subquery of its present columns. That keeps later columns out of a join with an alias,
     * and out of a {@code *} that cannot be expanded because of ambiguous names.
     */
    private static void fixColumns(TextReference.Relation table, TextEdits edits) {
        CatalogRelation relation = table.relation();
        boolean canChange = relation instanceof TableDefinition || relation instanceof ViewDefinition;
        if (canChange && !edits.follows(table.position(), "only") && !edits.follows(table.position(), "table")) {
            String columns = relation.columns().stream()
                    .map(column -> qualifiedName(relation.name(), column.name()))
                    .collect(Collectors.joining(", "));
            String alias = table.hasAlias() ? "" : " " + Identifiers.quote(relation.name());
            edits.replace(
                    table.position(),
                    "(SELECT " + columns + " FROM " + qualifiedName(relation.schema(), relation.name()) + ")" + alias);
        }
    }

    /** A natural join would change its meaning if both sides got a column of one name. */
    private static void fixColumns(TextReference.NaturalJoin join, TextEdits edits) {
        if (join.columns().isEmpty() && edits.precedes(join.position(), "join")) {
            edits.replace(join.position(), "CROSS");
            return;
        }
        edits.replace(join.position(), "");
        edits.insert(
                join.end(),
                join.columns().isEmpty()
                        ? " ON true"
                        : join.columns().stream()
                                .map(Identifiers::quote)
                                .collect(Collectors.joining(", ", " USING (", ")")));
    }

    /** Returns the text of a literal that other sessions, or later ones, would read differently as it is written. */
    private Optional<String> portableText(TextReference.Literal literal) {
        DataType type = literal.value().type();
        Object value = Objects.requireNonNull(literal.value().value());
        if (value instanceof ArrayValue array && type.element().category() == 'D') {
            ArrayValue texts =
                    array.map(element -> portableTime(type.element(), element).orElseThrow());
            return Optional.of(Types.TEXT.array().codec().format(texts, context.values()));
        }
        return portableTime(type, value)
                .or(() -> relation(literal).map(found -> qualifiedName(found.schema(), found.name())));
    }

    private Optional<String> portableTime(DataType type, Object value) {
        if (type == Types.DATE) {
            return Optional.of(IsoDateTimes.date((Integer) value));
        }
        if (type == Types.TIMESTAMP) {
            return Optional.of(IsoDateTimes.timestamp((Long) value).replace('T', ' '));
        }
        if (type == Types.TIMESTAMPTZ) {
            return Optional.of(
                    IsoDateTimes.timestamptz((Long) value, context.values()).replace('T', ' '));
        }
        if (type == Types.TIME || type == Types.TIMETZ) {
            return Optional.of(type.codec().format(value, context.values()));
        }
        return Optional.empty();
    }

    private Optional<CatalogRelation> relation(TextReference.Literal literal) {
        return literal.value().type() == Types.REGCLASS && literal.value().value() instanceof Long oid
                ? context.catalog().relation(oid.intValue())
                : Optional.empty();
    }

    private String spelling(TextReference.Column column, String name) {
        return isQuery && column.qualifier() != null
                ? qualifiedName(column.qualifier(), name)
                : Identifiers.quote(name);
    }

    private Stream<TextReference.Column> columnReferences() {
        return Stream.concat(
                all(TextReference.Column.class),
                all(TextReference.Star.class).flatMap(star -> star.columns().stream()));
    }

    private Stream<DataType> userTypes() {
        return Stream.concat(
                        all(TextReference.Type.class).map(TextReference.Type::type),
                        all(TextReference.Literal.class)
                                .map(literal -> literal.value().type()))
                .filter(StoredSql::isUserType)
                .map(StoredSql::element);
    }

    private <T extends TextReference> Stream<T> all(Class<T> kind) {
        return references.stream().filter(kind::isInstance).map(kind::cast);
    }

    private static boolean isUserType(DataType type) {
        return !type.definition().schema().equals(SchemaCatalog.SYSTEM);
    }

    private static DataType element(DataType type) {
        return type.isArray() ? type.element() : type;
    }

    private static String qualifiedName(String qualifier, String name) {
        return Identifiers.quote(qualifier) + "." + Identifiers.quote(name);
    }
}
