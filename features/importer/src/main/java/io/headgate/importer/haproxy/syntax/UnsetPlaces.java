package io.headgate.importer.haproxy.syntax;

import io.headgate.importer.source.UnsetVariables.Form;
import java.util.List;
import java.util.Optional;

/** The places in a line where Headgate can read a variable that is not set during the import. Stateless. */
final class UnsetPlaces {
    private UnsetPlaces() {}

    /**
     * Returns the form that a variable's value must have, unless the import needs the value.
     *
     * @param words the complete words before the variable
     * @param before the start of its own word
     * @param after the rest of the line, without quotes
     */
    static Optional<Form> form(List<String> words, String before, String after) {
        if (words.isEmpty()) {
            return Optional.empty();
        }
        String keyword = words.getFirst();
        String start = String.join(" ", words);
        if (start.matches("server \\S+|server-template \\S+ \\S+")) {
            return Optional.of(inAddress(before, after, Form.HOST, Form.ENDPOINT));
        }
        if (start.equals("bind")) {
            Form form = inAddress(before.replaceFirst(".*,", ""), after, Form.ADDRESS, Form.BIND);
            boolean isPartOfPort = form == Form.PORT && !after.matches("(?s)([\\s,].*)?");
            return Optional.of(form).filter(_ -> !isPartOfPort && (form != Form.TEXT || before.contains("/")));
        }
        if (start.matches("(ca|crt|key)-base|errorfile \\d+")
                || (keyword.matches("bind|(default-)?server(-template)?")
                        && words.getLast().matches("crt|(ca|ca-verify|crl)-file"))) {
            return Optional.of(before.isEmpty() ? Form.PATH : Form.TEXT);
        }
        if (start.matches("(http-(request|response) )?redirect (code \\d+ )?(location|prefix)")) {
            return Optional.of(before.isEmpty() ? Form.URL : Form.TEXT);
        }
        boolean isPattern = keyword.equals("acl") ? words.size() > 2 : isAfterFetchInBraces(words);
        if (isPattern && words.getLast().equals("-f") && before.isEmpty()) {
            return Optional.of(Form.PATH);
        }
        boolean isValue = start.matches("stats auth|http-(request|response|after-response) (set|add)-header \\S+")
                && !before.matches("(?s).*%\\[[^]]*");
        return Optional.of(Form.TEXT).filter(_ -> isPattern || isValue);
    }

    private static boolean isAfterFetchInBraces(List<String> words) {
        int open = Math.max(words.lastIndexOf("{"), words.lastIndexOf("!{"));
        return open > words.lastIndexOf("}") && open < words.size() - 1;
    }

    private static Form inAddress(String before, String after, Form host, Form whole) {
        if (before.endsWith(":")) {
            return Form.PORT;
        }
        if (before.isEmpty() && after.matches("(?s)([\\s,].*)?")) {
            return whole;
        }
        return before.isEmpty() && after.startsWith(":") ? host : Form.TEXT;
    }
}
