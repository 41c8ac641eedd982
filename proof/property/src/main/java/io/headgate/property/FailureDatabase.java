package io.headgate.property;

import java.util.List;

/** Stores the choices of failing test cases between runs, keyed by the property's name. */
interface FailureDatabase {
    /** A database that forgets. */
    FailureDatabase NONE = new FailureDatabase() {
        @Override
        public List<List<Choice>> load(String name) {
            return List.of();
        }

        @Override
        public void save(String name, List<Choice> choices) {}

        @Override
        public void delete(String name, List<Choice> choices) {}
    };

    /** All that is kept under a name, simplest first. What cannot be read is left out. */
    List<List<Choice>> load(String name);

    /** Keeps a test case; one that is there already stays. */
    void save(String name, List<Choice> choices);

    /** Forgets a test case, if it is there. */
    void delete(String name, List<Choice> choices);
}
