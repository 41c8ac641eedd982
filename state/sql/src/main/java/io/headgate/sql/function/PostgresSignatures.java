package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.FactTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The signatures of all functions, operators and casts of PostgreSQL 15, read from resources. Immutable. */
final class PostgresSignatures {
    final Map<String, List<FunctionSignature>> functions = new LinkedHashMap<>();
    final Map<String, List<OperatorSignature>> operators = new LinkedHashMap<>();
    private final Map<Long, CastSignature> casts = new LinkedHashMap<>();

    PostgresSignatures() {
        var byOid = new HashMap<Integer, FunctionSignature>();
        for (String[] row : FactTable.rows(getClass(), "functions.tsv")) {
            FunctionSignature function = function(row);
            byOid.put(function.oid(), function);
            functions.computeIfAbsent(function.name(), _ -> new ArrayList<>()).add(function);
        }
        for (String[] row : FactTable.rows(getClass(), "operators.tsv")) {
            FunctionSignature function = byOid.get(Integer.parseInt(row[4]));
            if (function != null) {
                List<DataType> operands = types(row[2].equals("0") ? row[3] : row[2] + " " + row[3]);
                operators
                        .computeIfAbsent(row[1], _ -> new ArrayList<>())
                        .add(new OperatorSignature(Integer.parseInt(row[0]), row[1], operands, function));
            }
        }
        for (String[] row : FactTable.rows(getClass(), "casts.tsv")) {
            CastSignature cast = cast(row, byOid.get(Integer.parseInt(row[4])));
            casts.put(key(cast.source(), cast.target()), cast);
        }
    }

    Optional<CastSignature> cast(DataType source, DataType target) {
        return Optional.ofNullable(casts.get(key(source, target)));
    }

    Collection<CastSignature> casts() {
        return Collections.unmodifiableCollection(casts.values());
    }

    private static long key(DataType source, DataType target) {
        return (long) source.oid() << Integer.SIZE | Integer.toUnsignedLong(target.oid());
    }

    private static FunctionSignature function(String[] row) {
        String flags = row[4];
        var outputs = new ArrayList<DataType.Field>();
        for (String output : words(row[9])) {
            int colon = output.indexOf(':');
            outputs.add(new DataType.Field(output.substring(0, colon), type(output.substring(colon + 1))));
        }
        return new FunctionSignature(
                Integer.parseInt(row[0]),
                row[1],
                types(row[2]),
                type(row[3]),
                decode(flags.charAt(0), "fnohw", FunctionSignature.Kind.values()),
                decode(flags.charAt(1), "isv", FunctionSignature.Volatility.values()),
                flags.charAt(2) == 'n',
                flags.charAt(3) == 's',
                row[5].equals("0") ? null : type(row[5]),
                Integer.parseInt(row[6]),
                words(row[7]),
                row[8],
                List.copyOf(outputs));
    }

    private static CastSignature cast(String[] row, @Nullable FunctionSignature function) {
        return new CastSignature(
                type(row[0]),
                type(row[1]),
                decode(row[2].charAt(0), "iae", CastSignature.Context.values()),
                decode(row[3].charAt(0), "fbi", CastSignature.Method.values()),
                function);
    }

    /** Returns the constant at the place that PostgreSQL's letter has in {@code letters}. */
    private static <T> T decode(char letter, String letters, T[] constants) {
        return constants[letters.indexOf(letter)];
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    private static List<DataType> types(String oids) {
        var types = new ArrayList<DataType>();
        for (String oid : words(oids)) {
            types.add(type(oid));
        }
        return List.copyOf(types);
    }

    /** The row types of PostgreSQL's own catalogs are not listed, and count as {@code record}. */
    private static DataType type(String oid) {
        return Types.byOid(Integer.parseInt(oid)).orElse(Types.RECORD);
    }
}
