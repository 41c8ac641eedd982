package io.headgate.testkit.pages;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The blocks that are not run, by reason. A line that ends in a colon is a reason; below it, indented, stand a page and
 * the first line that is typed in the block: {@code docs/install.md: sudo apt install ...}.
 */
record Untried(Set<String> blocks) {
    static Untried of(String text) {
        Set<String> blocks = new LinkedHashSet<>();
        text.lines().filter(line -> line.startsWith(" ")).map(String::strip).forEach(blocks::add);
        return new Untried(blocks);
    }

    private static String key(String page, Page.Step.Block block) {
        return page + ": " + block.name();
    }

    boolean has(String page, Page.Step.Block block) {
        return blocks.contains(key(page, block));
    }

    /** Those of a page that the page does not have. */
    List<String> missing(String page, List<Page.Step> steps) {
        List<String> missing = new ArrayList<>(
                blocks.stream().filter(each -> each.startsWith(page + ": ")).toList());
        for (Page.Step step : steps) {
            if (step instanceof Page.Step.Block block) {
                missing.remove(key(page, block));
            }
        }
        return missing;
    }
}
