package io.headgate.sql.bind;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.value.ValueContext;

/** The objects that names can refer to, and the session whose settings decide how literals are read. */
public record BindContext(SchemaCatalog catalog, FunctionTable functions, ValueContext values) {}
