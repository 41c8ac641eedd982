package io.headgate.simulation;

/** A client operation in a {@link RegisterScenario}. */
sealed interface RegisterOperation {

    record Read() implements RegisterOperation {
        @Override
        public String toString() {
            return "read";
        }
    }

    record Write(int value) implements RegisterOperation {
        @Override
        public String toString() {
            return "write " + value;
        }
    }
}
