package io.headgate.proxy.script;

/** The conversation of a TCP health check. Immutable. */
public sealed interface TcpScript permits SendExpectScript, PostgresqlScript, MysqlScript, RedisScript {
    /** Returns the state of a new probe. */
    ScriptRun newRun();

    /** Returns a text that differs between scripts, and is the same in every release. It may contain a password. */
    String identity();
}
