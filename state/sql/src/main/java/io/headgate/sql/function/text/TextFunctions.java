package io.headgate.sql.function.text;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on text, bytea, bit strings and uuid. */
public final class TextFunctions {
    private TextFunctions() {}

    public static void register(FunctionTableBuilder table) {
        CharacterTypeFunctions.register(table);
        SubstringFunctions.register(table);
        TextEditFunctions.register(table);
        TextSplitFunctions.register(table);
        ConcatFunctions.register(table);
        QuoteFunctions.register(table);
        UnicodeFunctions.register(table);
        LikeFunctions.register(table);
        RegexFunctions.register(table);
        ByteaFunctions.register(table);
        EncodingFunctions.register(table);
        DigestFunctions.register(table);
        TypeHashFunctions.register(table);
        BitStringFunctions.register(table);
        ByteSizeFunctions.register(table);
    }
}
