package io.headgate.server;

import static java.util.Map.entry;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/**
 * Suggests Headgate's name for a command or option that a user knows from etcdctl or kubectl. These are hints, not
 * aliases: aliases would be more names to learn, and similar commands do not always behave the same. Stateless.
 */
final class CommandSuggestions {
    /** Of {@code headgate store}, by etcdctl's words. */
    private static final Map<String, String> ETCDCTL = Map.ofEntries(
            entry("snapshot save", "headgate store backup FILE"),
            entry("snapshot restore", "headgate store restore FILE --data DIR"),
            entry("snapshot status", "headgate store verify FILE"),
            entry("endpoint", "headgate store status"),
            entry("compaction", "headgate store compact REVISION"),
            entry("alarm", "headgate store status"),
            entry("lease timetolive", "headgate store lease ttl ID"),
            entry("check perf", "headgate store bench"),
            entry("auth", "client certificates (see docs/security.md)"),
            entry("user", "client certificates (see docs/security.md)"),
            entry("role", "client certificates (see docs/security.md)"),
            entry("--user", "--store-user NAME --store-password-file FILE"),
            entry("--password", "--store-user NAME --store-password-file FILE"),
            entry("--write-out", "-o json"),
            entry("-w", "-o json"),
            entry("--from-key", "a range end after the key, such as headgate store get a z"),
            entry("--prev-kv", "--prev"),
            entry("--print-value-only", "--value-only"),
            entry("--command-timeout", "--timeout"),
            entry("--dial-timeout", "--timeout"),
            entry("--consistency", "--serializable"));

    /** Of {@code headgate}, by kubectl's. */
    private static final Map<String, String> KUBECTL = Map.ofEntries(
            entry("describe", "headgate get OBJECT, and headgate why site NAME for its changes"),
            entry("delete", "headgate apply --remove pools/old"),
            entry("create", "headgate apply FILE"),
            entry("replace", "headgate apply --prune FILE"),
            entry("edit", "headgate get > FILE, then headgate apply --base REVISION FILE"),
            entry("cordon", "headgate drain site NAME"),
            entry("uncordon", "headgate undrain site NAME"),
            entry("rollout undo", "headgate rollback REVISION"),
            entry("rollout history", "headgate history"),
            entry("rollout status", "headgate wait"),
            entry("logs", "the admin API's /events, or the node's standard error"),
            entry("top", "headgate status --watch"),
            entry("config use-context", "headgate context use NAME"),
            entry("config get-contexts", "headgate context"),
            entry("--filename", "headgate apply FILE"),
            entry("-f", "headgate apply FILE"));

    private CommandSuggestions() {}

    /**
     * What is meant, if it is one of these words that is not understood; null if not.
     *
     * @param command that did not understand, such as {@code headgate store}
     * @param arguments of the whole call
     */
    static @Nullable String hint(String command, ParameterException wrong, String[] arguments) {
        Map<String, String> words = command.startsWith("headgate store") ? ETCDCTL : KUBECTL;
        String message = String.valueOf(wrong.getMessage());
        List<String> said = Arrays.asList(arguments);
        for (Map.Entry<String, String> habit : words.entrySet()) {
            List<String> its = List.of(habit.getKey().split(" "));
            boolean isSaid = its.size() > 1
                    ? Collections.indexOfSubList(said, its) >= 0
                    : said.stream()
                            .anyMatch(each -> each.equals(its.getFirst()) || each.startsWith(its.getFirst() + "="));
            if (isSaid && its.stream().anyMatch(word -> message.contains("'" + word))) {
                return habit.getValue();
            }
        }
        return null;
    }
}
