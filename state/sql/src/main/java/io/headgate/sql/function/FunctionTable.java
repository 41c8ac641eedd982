package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** All functions, operators and casts of PostgreSQL, with the bodies of those that Headgate implements. Immutable. */
public final class FunctionTable {
    private final PostgresSignatures signatures;
    private final Map<Integer, FunctionBody> bodies;
    private final Set<Integer> collated;

    FunctionTable(PostgresSignatures signatures, Map<Integer, FunctionBody> bodies, Set<Integer> collated) {
        this.signatures = signatures;
        this.bodies = Map.copyOf(bodies);
        this.collated = Set.copyOf(collated);
    }

    /** Returns the overloads of a function in {@code pg_catalog}. */
    public List<FunctionSignature> functions(String name) {
        return Collections.unmodifiableList(signatures.functions.getOrDefault(name, List.of()));
    }

    /** Returns the overloads of an operator, both prefix and infix. */
    public List<OperatorSignature> operators(String name) {
        return Collections.unmodifiableList(signatures.operators.getOrDefault(name, List.of()));
    }

    /** Finds a cast between two different types. */
    public Optional<CastSignature> cast(DataType source, DataType target) {
        return signatures.cast(source, target);
    }

    /** Returns a function's body; empty if Headgate does not implement it. */
    public Optional<FunctionBody> body(FunctionSignature function) {
        return Optional.ofNullable(bodies.get(function.oid()));
    }

    /** Returns whether a function's result depends on the collation of its arguments. */
    public boolean isCollated(FunctionSignature function) {
        return collated.contains(function.oid());
    }

    public Stream<FunctionSignature> allFunctions() {
        return signatures.functions.values().stream().flatMap(List::stream);
    }

    public Stream<OperatorSignature> allOperators() {
        return signatures.operators.values().stream().flatMap(List::stream);
    }

    public Stream<CastSignature> allCasts() {
        return signatures.casts().stream();
    }
}
