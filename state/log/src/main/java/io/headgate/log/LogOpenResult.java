package io.headgate.log;

/** The result of opening a log: ready or failed. */
public sealed interface LogOpenResult {
    /**
     * The log can be used; all that the recovery found is durable.
     *
     * @param log empty if the folder held none
     * @param recovery what was found
     */
    record Ready(DurableLog log, LogRecovery recovery) implements LogOpenResult {}

    /**
     * A sync failed, or there is no room for a first segment. After a failed sync the process must end.
     *
     * @param reason what happened, with the file
     */
    record Failed(String reason) implements LogOpenResult {}
}
