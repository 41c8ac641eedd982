package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.sql.value.text.LocaleCharacters;
import java.util.HashMap;
import java.util.PrimitiveIterator;
import java.util.function.BinaryOperator;

/** The functions that rewrite a whole text: case, padding, repetition and replacement. */
final class TextEditFunctions {
    private TextEditFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("lower", TEXT).collated().general(call -> lower(call, 0));
        table.function("upper", TEXT)
                .collated()
                .general(call -> characters(call, 0).upper().apply(call.text(0)));
        table.function("initcap", TEXT)
                .collated()
                .general(call -> characters(call, 0).initcap(call.text(0)));
        table.function("reverse", TEXT)
                .unary((String text) -> new StringBuilder(text).reverse().toString());
        table.function("repeat", TEXT, INT4).binary(TextEditFunctions::repeat);
        table.function("replace", TEXT, TEXT, TEXT).general(TextEditFunctions::replace);
        table.function("translate", TEXT, TEXT, TEXT).general(TextEditFunctions::translate);
        registerPad(table, "lpad", (text, padding) -> padding + text);
        registerPad(table, "rpad", (text, padding) -> text + padding);
    }

    private static void registerPad(FunctionTableBuilder table, String name, BinaryOperator<String> join) {
        FunctionBody.General body = call -> {
            int length = Math.max(call.int4(1), 0);
            String text = call.text(0).substring(0, CodePoints.advance(call.text(0), 0, length));
            return join.apply(text, padding(call.size() > 2 ? call.text(2) : " ", length - CodePoints.length(text)));
        };
        table.function(name, TEXT, INT4).general(body);
        table.function(name, TEXT, INT4, TEXT).general(body);
    }

    private static String padding(String fill, int length) {
        int fillLength = CodePoints.length(fill);
        if (fillLength == 0) {
            return "";
        }
        return repeat(fill, length / fillLength) + fill.substring(0, CodePoints.advance(fill, 0, length % fillLength));
    }

    private static String repeat(String text, int count) {
        TextLimit.check((long) text.length() * count);
        return text.repeat(Math.max(count, 0));
    }

    private static String replace(FunctionArguments call) {
        String text = call.text(0);
        String old = call.text(1);
        if (old.isEmpty()) {
            return text;
        }
        var search = new TextSearch(old);
        var result = new StringBuilder();
        int copied = 0;
        for (int found = search.indexIn(text, 0); found >= 0; found = search.indexIn(text, copied)) {
            call.context().checkCancelled();
            TextLimit.append(result, text, copied, found);
            TextLimit.append(result, call.text(2));
            copied = found + old.length();
        }
        TextLimit.append(result, text, copied, text.length());
        return result.toString();
    }

    private static String translate(FunctionArguments call) {
        var replacements = new HashMap<Integer, String>();
        PrimitiveIterator.OfInt targets = call.text(2).codePoints().iterator();
        call.text(1).codePoints().forEach(source -> {
            call.context().checkCancelled();
            replacements.putIfAbsent(source, targets.hasNext() ? Character.toString(targets.nextInt()) : "");
        });
        var result = new StringBuilder();
        call.text(0).codePoints().forEach(character -> {
            call.context().checkCancelled();
            String replacement = replacements.get(character);
            if (replacement == null) {
                result.appendCodePoint(character);
            } else {
                result.append(replacement);
            }
        });
        return TextLimit.checked(result.toString());
    }

    static String lower(FunctionArguments call, int index) {
        return characters(call, index).lower().apply(call.text(index));
    }

    private static LocaleCharacters characters(FunctionArguments call, int index) {
        return LocaleCharacters.isAscii(call.text(index)) ? LocaleCharacters.C : LocaleCharacters.of(call.locale());
    }
}
