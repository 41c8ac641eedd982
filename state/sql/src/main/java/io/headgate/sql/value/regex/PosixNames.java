package io.headgate.sql.value.regex;

import java.util.HashMap;
import java.util.Map;

/** The character names of the POSIX locale. */
final class PosixNames {
    /** The names of the ASCII characters in order, with synonyms after a slash. A letter is its own name. */
    private static final Map<String, Integer> CHARACTERS = numbered("""
            NUL SOH STX ETX EOT ENQ ACK BEL/alert BS/backspace HT/tab LF/newline VT/vertical-tab FF/form-feed
            CR/carriage-return SO SI DLE DC1 DC2 DC3 DC4 NAK SYN ETB CAN EM SUB ESC IS4/FS IS3/GS IS2/RS IS1/US space
            exclamation-mark quotation-mark number-sign dollar-sign percent-sign ampersand apostrophe left-parenthesis
            right-parenthesis asterisk plus-sign comma hyphen/hyphen-minus period/full-stop slash/solidus zero one two
            three four five six seven eight nine colon semicolon less-than-sign equals-sign greater-than-sign
            question-mark commercial-at A B C D E F G H I J K L M N O P Q R S T U V W X Y Z left-square-bracket
            backslash/reverse-solidus right-square-bracket circumflex/circumflex-accent underscore/low-line grave-accent
            a b c d e f g h i j k l m n o p q r s t u v w x y z left-brace/left-curly-bracket vertical-line
            right-brace/right-curly-bracket tilde DEL""");

    private PosixNames() {}

    /** Returns the character that {@code [.name.]} stands for. */
    static int character(String name) {
        if (name.codePointCount(0, name.length()) == 1) {
            return name.codePointAt(0);
        }
        Integer character = CHARACTERS.get(name);
        if (character == null) {
            throw PatternScanner.invalid("invalid collating element");
        }
        return character;
    }

    private static Map<String, Integer> numbered(String names) {
        var characters = new HashMap<String, Integer>();
        String[] entries = names.split("\\s", -1);
        for (int i = 0; i < entries.length; i++) {
            for (String synonym : entries[i].split("/", -1)) {
                characters.put(synonym, i);
            }
        }
        return Map.copyOf(characters);
    }
}
