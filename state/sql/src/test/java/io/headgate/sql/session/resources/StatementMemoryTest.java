package io.headgate.sql.session.resources;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StatementMemoryTest {
    private static final long MIB = 1 << 20;

    private final QueryMemoryPool pool = new QueryMemoryPool(100 * MIB);

    @Test
    void aStatementGetsAQuarterOfTheHeap() {
        var statement = new StatementMemory(pool);
        statement.reserve(25 * MIB);
        assertThatThrownBy(() -> statement.reserve(1)).hasMessage("out of memory");
        statement.release(10 * MIB);
        statement.reserve(10 * MIB);
    }

    @Test
    void statementsShareTheNodesLimit() {
        var first = new StatementMemory(pool);
        var second = new StatementMemory(pool);
        first.reserve(25 * MIB);
        second.reserve(14 * MIB);
        assertThatThrownBy(() -> second.reserve(2 * MIB)).hasMessage("out of memory");
        first.releaseAll();
        second.reserve(11 * MIB);
    }
}
