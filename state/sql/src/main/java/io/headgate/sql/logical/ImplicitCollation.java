package io.headgate.sql.logical;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;

/**
 * Derives the collation of an expression without a {@code COLLATE} clause. It is that of the database, unless the value
 * comes from a column with the collation C, or from the type {@code name}. See section 24.2.1 of PostgreSQL's manual.
 */
public final class ImplicitCollation {
    private ImplicitCollation() {}

    public static boolean isCollatable(DataType type) {
        DataType element = type.isArray() ? type.element() : type;
        return element == Types.UNKNOWN || element.category() == 'S' || element == Types.PG_NODE_TREE;
    }

    /** Returns whether the default collation of a type is C. */
    public static boolean isC(DataType type) {
        return (type.isArray() ? type.element() : type) == Types.NAME;
    }

    public static boolean isC(Expr value) {
        if (!isCollatable(value.type())) {
            return false;
        }
        return switch (value) {
            case PlanVariable variable -> variable.isCollatedC();
            case Expr.Let let -> isC(let.body());
            case Expr.Subquery subquery -> isC(subquery.plan().outputs().getFirst());
            case Expr.FieldOf field
            when field.row() instanceof Expr.RowOf row -> isC(row.fields().get(field.index()));
            default -> {
                List<Expr> operands = Exprs.operands(value);
                yield isAnyC(operands)
                        || (isC(value.type()) && operands.stream().noneMatch(each -> isCollatable(each.type())));
            }
        };
    }

    /** Returns whether an operation on these values has the collation C. */
    public static boolean isAnyC(List<Expr> operands) {
        for (Expr operand : operands) {
            if (isC(operand)) {
                return true;
            }
        }
        return false;
    }
}
