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
            case Expr.Let let -> isC(let.body()) || isNullIfOfC(let);
            case Expr.Subquery subquery -> isC(subquery.plan().outputs().getFirst());
            case Expr.FieldOf field
            when field.row() instanceof Expr.RowOf row -> isC(row.fields().get(field.index()));
            case Expr.FieldOf field ->
                isC(field.type())
                        || field.row().type().fields().get(field.index()).isCollatedC();
            default -> {
                List<Expr> operands = Exprs.operands(value);
                yield isAnyC(operands)
                        || (isC(value.type()) && operands.stream().noneMatch(each -> isCollatable(each.type())));
            }
        };
    }

    /** The second argument of {@code NULLIF} counts too, though it is only compared. */
    private static boolean isNullIfOfC(Expr.Let let) {
        return let.body() instanceof Expr.Case choice
                && let.variable().equals(choice.otherwise())
                && isAnyC(Exprs.operands(choice.branches().getFirst().condition()));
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
