package io.headgate.sql.catalog;

import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import java.util.List;

/** Creates the data types of enums. */
public final class EnumTypes {
    private EnumTypes() {}

    /** Returns an enum type whose labels are in ascending order. Its SQL name is that of the default search path. */
    public static DataType of(int oid, String schema, String name, List<EnumValue> labels) {
        boolean isInPath = schema.equals(SchemaCatalog.PUBLIC) || schema.equals(SchemaCatalog.TEMPORARY);
        String sqlName = (isInPath ? "" : Identifiers.quote(schema) + ".") + Identifiers.quote(name);
        return DataType.enumType(oid, ObjectIds.arrayType(oid), schema, name, sqlName, labels);
    }
}
