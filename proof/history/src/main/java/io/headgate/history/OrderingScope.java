package io.headgate.history;

import io.headgate.history.Dependency.Kind;

/**
 * The orders that an isolation level respects besides data dependencies, such as session order and real time. Each
 * constant includes the previous one.
 */
enum OrderingScope {
    ANY,
    SESSION,
    REAL_TIME;

    boolean includes(Kind kind) {
        return switch (kind) {
            case WW, WR, RW -> true;
            case SESSION -> this != ANY;
            case REAL_TIME -> this == REAL_TIME;
        };
    }
}
