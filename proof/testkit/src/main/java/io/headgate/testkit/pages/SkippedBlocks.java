package io.headgate.testkit.pages;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The list of documentation blocks that are not run, grouped by reason. A line that ends in a colon is a reason; each
 * indented line below it names a page and the block's first command: {@code docs/operations/install.md: sudo apt install ...}.
 */
record SkippedBlocks(Set<String> blocks) {
    static SkippedBlocks of(String text) {
        Set<String> blocks = new LinkedHashSet<>();
        text.lines().filter(line -> line.startsWith(" ")).map(String::strip).forEach(blocks::add);
        return new SkippedBlocks(blocks);
    }

    private static String key(String page, PageScript.Step.Block block) {
        return page + ": " + block.name();
    }

    boolean has(String page, PageScript.Step.Block block) {
        return blocks.contains(key(page, block));
    }

    /** Those of a page that the page does not have. */
    List<String> missing(String page, List<PageScript.Step> steps) {
        List<String> missing = new ArrayList<>(
                blocks.stream().filter(each -> each.startsWith(page + ": ")).toList());
        for (PageScript.Step step : steps) {
            if (step instanceof PageScript.Step.Block block) {
                missing.remove(key(page, block));
            }
        }
        return missing;
    }
}
