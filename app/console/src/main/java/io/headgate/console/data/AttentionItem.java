package io.headgate.console.data;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A problem that an operator should look at.
 *
 * @param title names the object and its state
 * @param detail the cause; may be empty
 * @param page the page that shows the object
 * @param explains the keys under which other problems can name this one as their cause
 * @param causes the keys of the problems that make this one a mere symptom
 */
public record AttentionItem(
        StatusLevel level,
        String title,
        String detail,
        Href page,
        RunbookSection runbook,
        List<String> explains,
        List<String> causes) {
    public static final Comparator<AttentionItem> WORST_FIRST = Comparator.comparing(AttentionItem::level);

    public AttentionItem(StatusLevel level, String title, String detail, Href page, RunbookSection runbook) {
        this(level, title, detail, page, runbook, List.of(), List.of());
    }

    AttentionItem explaining(String... keys) {
        return new AttentionItem(level, title, detail, page, runbook, List.of(keys), causes);
    }

    AttentionItem causedBy(List<String> keys) {
        return new AttentionItem(level, title, detail, page, runbook, explains, keys);
    }

    public AttentionItem withDetail(String text) {
        return new AttentionItem(level, title, text, page, runbook, explains, causes);
    }

    /** Drops the problems whose cause is listed. A cause becomes as severe as its symptoms. */
    public static List<AttentionItem> withoutSymptoms(List<AttentionItem> items) {
        Set<String> listed = new HashSet<>();
        Map<String, StatusLevel> symptoms = new HashMap<>();
        for (AttentionItem item : items) {
            listed.addAll(item.explains);
            item.causes.forEach(key -> symptoms.merge(key, item.level, StatusLevel::or));
        }
        return items.stream()
                .filter(item -> item.causes.stream().noneMatch(listed::contains))
                .map(item -> new AttentionItem(
                        item.explains.stream()
                                .map(key -> symptoms.getOrDefault(key, item.level))
                                .reduce(item.level, StatusLevel::or),
                        item.title,
                        item.detail,
                        item.page,
                        item.runbook,
                        item.explains,
                        item.causes))
                .toList();
    }
}
