package io.headgate.cli.coordination.expression;

import io.headgate.configuration.yaml.YamlValue;
import org.jspecify.annotations.Nullable;
import org.projectnessie.cel.parser.StringCharStream;
import org.projectnessie.cel.parser.gen.CELLexer;
import org.projectnessie.cel.parser.gen.CELParser;
import org.projectnessie.cel.shaded.org.antlr.v4.runtime.BaseErrorListener;
import org.projectnessie.cel.shaded.org.antlr.v4.runtime.CommonTokenStream;
import org.projectnessie.cel.shaded.org.antlr.v4.runtime.RecognitionException;
import org.projectnessie.cel.shaded.org.antlr.v4.runtime.Recognizer;
import org.projectnessie.cel.shaded.org.antlr.v4.runtime.Token;

/**
 * Finds the first syntax error of an expression with cel-java's grammar. cel-java's own entry point prints syntax
 * errors to standard error, in the terms of its grammar.
 */
final class SyntaxCheck extends BaseErrorListener {
    private final String text;

    private SyntaxCheck(String text) {
        this.text = text;
    }

    /** @throws ExpressionException for a syntax error */
    static void of(String text) {
        var lexer = new CELLexer(new StringCharStream(text, ""));
        var parser = new CELParser(new CommonTokenStream(lexer));
        lexer.removeErrorListeners();
        parser.removeErrorListeners();
        lexer.addErrorListener(new SyntaxCheck(text));
        parser.addErrorListener(new SyntaxCheck(text));
        parser.start();
    }

    /** Converts a line, from 1, and a column, from 0, to an index of the text. */
    static int offset(String text, int line, int column) {
        int start = text.lines()
                .limit(Math.max(0, line - 1))
                .mapToInt(each -> each.length() + 1)
                .sum();
        return Math.clamp((long) start + column, 0, text.length());
    }

    @Override
    public void syntaxError(
            Recognizer<?, ?> recognizer,
            @Nullable Object symbol,
            int line,
            int column,
            String message,
            @Nullable RecognitionException cause) {
        int offset = offset(text, line, column);
        String found = offset == text.length()
                ? "end of the expression"
                : symbol instanceof Token token ? token.getText() : Character.toString(text.codePointAt(offset));
        String advice = switch (found) {
            case "=" -> ". Use == to compare.";
            case "and", "or", "not" -> ". Use &&, || and !.";
            case "'", "\"" -> ". Close the string.";
            default -> "";
        };
        throw ExpressionException.at(offset, "CEL syntax error: unexpected " + YamlValue.shown(found) + advice);
    }
}
