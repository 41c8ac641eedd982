package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The constant rows of PostgreSQL's catalogs, read from resources whose first line names the columns. */
final class CatalogFacts {
    /** The columns of {@code pg_type} that {@link DataType.Definition} lacks, by oid. */
    private static final Map<Integer, Map<String, String>> TYPES =
            rows("pg_type").stream().collect(Collectors.toUnmodifiableMap(row -> number(row, "oid"), row -> row));

    private static final List<Map<String, String>> METHODS = rows("pg_am");
    private static final List<Map<String, String>> OPERATOR_CLASSES = rows("pg_opclass");

    private CatalogFacts() {}

    static List<Map<String, String>> rows(String resource) {
        try (InputStream in =
                Objects.requireNonNull(CatalogFacts.class.getResourceAsStream(resource + ".tsv"), resource)) {
            List<String[]> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\t", -1))
                    .toList();
            String[] header = lines.getFirst();
            return lines.stream()
                    .skip(1)
                    .map(line -> IntStream.range(0, header.length)
                            .boxed()
                            .collect(Collectors.toUnmodifiableMap(i -> header[i], i -> line[i])))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(Map<String, String> row, String column) {
        return Objects.requireNonNull(row.get(column), column);
    }

    static int number(Map<String, String> row, String column) {
        return Integer.parseInt(text(row, column));
    }

    /** Returns the facts of a built-in type. A created type gets those of a built-in one that is stored alike. */
    static Map<String, String> type(DataType type) {
        DataType model = type.isArray() ? Types.INT4.array() : type.isEnum() ? Types.ANYENUM : Types.RECORD;
        return Objects.requireNonNull(TYPES.getOrDefault(type.oid(), TYPES.get(model.oid())));
    }

    static int collation(DataType type) {
        return number(type(type), "typcollation");
    }

    static int accessMethod(IndexDefinition index) {
        return METHODS.stream()
                .filter(row -> text(row, "amname").equals(index.options().method()))
                .mapToInt(row -> number(row, "oid"))
                .findFirst()
                .orElse(CatalogOids.BTREE);
    }

    /** Returns the row of {@code pg_opclass} for the key of an index. */
    static Optional<Map<String, String>> operatorClass(IndexDefinition index, IndexKey key) {
        DataType type = key.type();
        DataType input = type.isArray()
                ? Types.ANYARRAY
                : type.isEnum() ? Types.ANYENUM : type == Types.VARCHAR ? Types.TEXT : type;
        int method = accessMethod(index);
        return OPERATOR_CLASSES.stream()
                .filter(row -> number(row, "opcmethod") == method)
                .filter(row -> key.operatorClass() == null
                        ? isDefault(row) && number(row, "opcintype") == input.oid()
                        : text(row, "opcname").equals(key.operatorClass()))
                .findFirst();
    }

    static boolean isDefault(Map<String, String> operatorClass) {
        return text(operatorClass, "opcdefault").equals("t");
    }
}
