package io.headgate.sql.execute.runtime;

import io.headgate.sql.type.DataType;
import java.util.List;

/** The two sides of the equalities of a join or an {@code IN}, which have the same types. A null matches nothing. */
public final class EqualityKeys {
    private final Evaluator[] outer;
    private final Evaluator[] inner;
    private final List<DataType> types;
    private final RowShape shape;

    public EqualityKeys(Evaluator[] outer, Evaluator[] inner, List<DataType> types) {
        this.outer = outer;
        this.inner = inner;
        this.types = List.copyOf(types);
        shape = new RowShape(types);
    }

    public Evaluator[] outer() {
        return outer;
    }

    public Evaluator[] inner() {
        return inner;
    }

    public List<DataType> types() {
        return types;
    }

    public RowShape shape() {
        return shape;
    }
}
