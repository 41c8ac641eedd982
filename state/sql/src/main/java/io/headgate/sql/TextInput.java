package io.headgate.sql;

import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.Operation1;
import org.h2.expression.ValueExpression;
import org.h2.value.Value;

/** The default of a {@code json} or {@code bytea} column, with text read by {@link Values#written}. */
final class TextInput extends Operation1 {
    private final ColumnType target;

    private TextInput(Expression text, ColumnType target) {
        super(text);
        this.target = target;
        type = target.info();
    }

    /** Returns the expression itself for a column of another type. */
    static Expression of(Expression expression, ColumnType target) {
        boolean isReadHere = target.type() == SqlType.JSON || target.type() == SqlType.BYTEA;
        return isReadHere ? new TextInput(expression, target) : expression;
    }

    @Override
    public Value getValue(SessionLocal session) {
        return Values.written(arg.getValue(session), target.type());
    }

    @Override
    public Expression optimize(SessionLocal session) {
        arg = arg.optimize(session);
        return arg.isConstant() ? ValueExpression.get(getValue(session)) : this;
    }

    @Override
    public StringBuilder getUnenclosedSQL(StringBuilder builder, int flags) {
        return arg.getUnenclosedSQL(builder, flags);
    }
}
