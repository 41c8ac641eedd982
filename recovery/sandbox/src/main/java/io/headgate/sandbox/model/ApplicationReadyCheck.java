package io.headgate.sandbox.model;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;

/** The check that shows a sandboxed application to be ready. It is polled inside the sandbox. */
public sealed interface ApplicationReadyCheck {
    /** It runs; nothing more is known. */
    record Runs() implements ApplicationReadyCheck {}

    /** It has ended, with exit code 0: for what prepares something, such as a migration. */
    record Ends() implements ApplicationReadyCheck {}

    /** It accepts a TCP connection. An address without its number is looked up in the bubble. */
    record Connects(InetSocketAddress address) implements ApplicationReadyCheck {}

    /** It answers GET with a status below 400. {@code uri} is one of {@code http}, its host known in the bubble. */
    record Answers(URI uri) implements ApplicationReadyCheck {
        public Answers {
            if (!"http".equals(uri.getScheme()) || uri.getHost() == null) {
                throw new IllegalArgumentException(
                        uri + " (expected: http://HOST:PORT/PATH). For other protocols, use a command.");
            }
        }
    }

    /** A command that runs beside it ends with exit code 0. */
    record Succeeds(List<String> command) implements ApplicationReadyCheck {
        public Succeeds {
            command = List.copyOf(command);
            if (command.isEmpty()) {
                throw new IllegalArgumentException("command: empty (expected: a program and its arguments)");
            }
        }
    }
}
