package io.headgate.sql.catalog;

import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import java.util.HashMap;
import java.util.List;
import java.util.function.UnaryOperator;

/** Creates the data types of enums. */
public final class EnumTypes {
    private EnumTypes() {}

    /** Returns an enum type whose labels are in ascending order. Its SQL name is that of the default search path. */
    public static DataType of(int oid, String schema, String name, List<EnumValue> labels) {
        boolean isInPath = schema.equals(SchemaCatalog.PUBLIC) || schema.equals(SchemaCatalog.TEMPORARY);
        String sqlName = (isInPath ? "" : Identifiers.quote(schema) + ".") + Identifiers.quote(name);
        return DataType.enumType(oid, ObjectIds.arrayType(oid), schema, name, sqlName, labels);
    }

    /** Returns a catalog whose columns and keys have these versions of their enum types, or the same if they do. */
    public static StoredCatalog refresh(StoredCatalog catalog, List<DataType> enums) {
        var byOid = new HashMap<Integer, DataType>();
        for (DataType type : enums) {
            byOid.put(type.oid(), type);
            byOid.put(type.array().oid(), type.array());
        }
        UnaryOperator<DataType> current = type -> byOid.getOrDefault(type.oid(), type);
        List<CatalogRelation> relations = catalog.relations().stream()
                .map(relation -> refresh(relation, current))
                .toList();
        return relations.equals(catalog.relations()) ? catalog : catalog.withRelations(relations);
    }

    private static CatalogRelation refresh(CatalogRelation relation, UnaryOperator<DataType> current) {
        List<ColumnDefinition> columns = relation.columns().stream()
                .map(column -> column.withType(current.apply(column.type()), column.modifier()))
                .toList();
        return switch (relation) {
            case TableDefinition table ->
                table.withColumns(columns)
                        .withIndexes(table.indexes().stream()
                                .map(index -> index.withKeys(
                                        index.keys().stream()
                                                .map(key -> key.with(key.expressionSql(), current.apply(key.type())))
                                                .toList(),
                                        index.predicateSql()))
                                .toList());
            case ViewDefinition view -> view.withQuery(columns, view.querySql());
            default -> relation;
        };
    }
}
