package io.headgate.importer.nginx.module;

import io.headgate.importer.nginx.syntax.NginxDirective;
import java.util.List;

/** Builds the body that the {@code echo} directives of a block send. Stateless. */
public final class EchoBody {
    private EchoBody() {}

    /** Returns the text, with nginx's variables, and records that the directives are translated. */
    public static String of(List<NginxDirective> echoes) {
        var body = new StringBuilder();
        for (NginxDirective echo : echoes) {
            List<String> words = echo.use().args();
            boolean endsLine = words.isEmpty() || !words.getFirst().equals("-n");
            words = words.subList(endsLine ? 0 : 1, words.size());
            words = words.subList(words.indexOf("--") == 0 ? 1 : 0, words.size());
            body.append(String.join(" ", words)).append(endsLine ? "\n" : "");
        }
        return body.toString();
    }
}
