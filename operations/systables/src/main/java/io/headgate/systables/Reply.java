package io.headgate.systables;

import java.util.Map;

/** What became of a question to another node. */
sealed interface Reply {
    String node();

    /** It has answered. */
    record Told(String node, Map<String, TableLines.Sent> tables) implements Reply {
        public Told {
            tables = Map.copyOf(tables);
        }
    }

    /** It has not, or not all of it. */
    record Silent(String node, String why) implements Reply {}
}
