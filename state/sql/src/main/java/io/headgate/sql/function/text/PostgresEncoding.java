package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.sql.value.text.LocaleCharacters;
import io.headgate.sql.value.text.Utf8Text;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** PostgreSQL's character encodings, in the order of their ids. UTF-8 and most single-byte ones can be converted. */
enum PostgresEncoding {
    SQL_ASCII("", ""),
    EUC_JP("", ""),
    EUC_CN("", ""),
    EUC_KR("", ""),
    EUC_TW("", ""),
    EUC_JIS_2004("", ""),
    UTF8("", "unicode"),
    MULE_INTERNAL("", ""),
    LATIN1("ISO-8859-1", ""),
    LATIN2("ISO-8859-2", ""),
    LATIN3("ISO-8859-3", ""),
    LATIN4("ISO-8859-4", ""),
    LATIN5("ISO-8859-9", ""),
    LATIN6("ISO-8859-10", ""),
    LATIN7("ISO-8859-13", ""),
    LATIN8("ISO-8859-14", ""),
    LATIN9("ISO-8859-15", ""),
    LATIN10("ISO-8859-16", ""),
    WIN1256("windows-1256", ""),
    WIN1258("windows-1258", "abc tcvn tcvn5712 vscii"),
    WIN866("IBM866", "alt windows866"),
    WIN874("x-windows-874", "windows874"),
    KOI8R("KOI8-R", "koi8"),
    WIN1251("windows-1251", "win"),
    WIN1252("windows-1252", ""),
    ISO_8859_5("ISO-8859-5", ""),
    ISO_8859_6("ISO-8859-6", ""),
    ISO_8859_7("ISO-8859-7", ""),
    ISO_8859_8("ISO-8859-8", ""),
    WIN1250("windows-1250", ""),
    WIN1253("windows-1253", ""),
    WIN1254("windows-1254", ""),
    WIN1255("windows-1255", ""),
    WIN1257("windows-1257", ""),
    KOI8U("KOI8-U", ""),
    SJIS("", "mskanji shiftjis win932 windows932"),
    BIG5("", "win950 windows950"),
    GBK("", "win936 windows936"),
    UHC("", "win949 windows949"),
    GB18030("", ""),
    JOHAB("", ""),
    SHIFT_JIS_2004("", "");

    /** The JDK's name of a single-byte encoding; otherwise empty. */
    private final String charsetName;

    private final String aliases;

    PostgresEncoding(String charsetName, String aliases) {
        this.charsetName = charsetName;
        this.aliases = aliases;
    }

    /** Finds an encoding by a name in which case and punctuation are ignored. */
    static Optional<PostgresEncoding> byName(String name) {
        String key = key(name);
        return Arrays.stream(values())
                .filter(each -> !key.isEmpty() && each.isNamed(key))
                .findFirst();
    }

    private boolean isNamed(String key) {
        return key.equals(key(name()))
                || (key.equals(key(charsetName)) && this != WIN866 && this != WIN874)
                || List.of(aliases.split(" ", -1)).contains(key);
    }

    private static String key(String name) {
        var key = new StringBuilder();
        name.chars()
                .filter(unit -> unit < 128 && Character.isLetterOrDigit(unit))
                .forEach(key::appendCodePoint);
        return LocaleCharacters.C.lower().apply(key.toString());
    }

    /** Decodes bytes. {@code SQL_ASCII} declares no encoding, so they must be valid in that of the database. */
    String decode(byte[] bytes) {
        if (this == UTF8 || this == SQL_ASCII) {
            return Utf8Text.decode(bytes);
        }
        checkNoNul(bytes);
        try {
            return charset().newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            throw untranslatable(this, UTF8);
        }
    }

    byte[] encode(String text) {
        if (this == UTF8 || this == SQL_ASCII) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        Charset charset = charset();
        if (!charset.newEncoder().canEncode(text)) {
            throw untranslatable(UTF8, this);
        }
        return text.getBytes(charset);
    }

    /** Validates bytes and returns the number of their characters. */
    int length(byte[] bytes) {
        if (this == UTF8) {
            return CodePoints.length(Utf8Text.decode(bytes));
        }
        if (this != SQL_ASCII && charsetName.isEmpty()) {
            throw unsupported();
        }
        checkNoNul(bytes);
        return bytes.length;
    }

    private Charset charset() {
        if (charsetName.isEmpty() || !Charset.isSupported(charsetName)) {
            throw unsupported();
        }
        return Charset.forName(charsetName);
    }

    private void checkNoNul(byte[] bytes) {
        for (byte each : bytes) {
            if (each == 0) {
                throw new SqlException(
                        SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                        "invalid byte sequence for encoding \"" + this + "\": 0x00");
            }
        }
    }

    private SqlException unsupported() {
        return SqlException.unsupported("encoding " + this);
    }

    private static SqlException untranslatable(PostgresEncoding from, PostgresEncoding to) {
        return new SqlException(
                SqlState.UNTRANSLATABLE_CHARACTER,
                "a character in encoding \"" + from + "\" has no equivalent in encoding \"" + to + "\"");
    }
}
