package io.headgate.pages;

import static io.headgate.pages.ModelEntry.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The expected contents of all trees. Its changes are applied to an editor too. */
final class TreesModel {
    private final List<NavigableMap<String, ModelEntry>> trees = new ArrayList<>();

    TreesModel() {
        for (int tree = 0; tree < PageFile.TREES; tree++) {
            trees.add(new TreeMap<>());
        }
    }

    TreesModel copy() {
        var copy = new TreesModel();
        for (int tree = 0; tree < PageFile.TREES; tree++) {
            copy.tree(tree).putAll(tree(tree));
        }
        return copy;
    }

    NavigableMap<String, ModelEntry> tree(int tree) {
        return trees.get(tree);
    }

    long size() {
        return trees.stream().mapToLong(NavigableMap::size).sum();
    }

    void put(PageEditor editor, int tree, ModelEntry entry) {
        ModelEntry old = tree(tree).put(entry.key(), entry);
        if (old != null && old.isCounted()) {
            editor.replace(tree, editor.get(tree, bytes(entry.key())), entry.toTreeEntry());
        } else {
            editor.put(tree, entry.toTreeEntry());
        }
    }

    void delete(PageEditor editor, int tree, String key) {
        ModelEntry old = tree(tree).get(key);
        if (old != null && old.isCounted()) {
            put(editor, tree, new ModelEntry(key, "", old.stamp(), /* isCounted= */ false));
        }
        tree(tree).remove(key);
        editor.delete(tree, bytes(key));
    }

    boolean matches(PageReader reader) {
        for (int tree = 0; tree < PageFile.TREES; tree++) {
            if (!ModelEntry.all(reader.scan(tree, TreeScan.ALL)).equals(entries(tree))
                    || reader.count(tree, null, null) != count(tree)) {
                return false;
            }
        }
        return true;
    }

    void assertMatches(PageSnapshot snapshot) {
        PageReader reader = snapshot.reader(PageAccess.BLOCKING);
        for (int tree = 0; tree < PageFile.TREES; tree++) {
            assertThat(ModelEntry.all(reader.scan(tree, TreeScan.ALL))).isEqualTo(entries(tree));
            assertThat(reader.count(tree, null, null)).isEqualTo(count(tree));
        }
    }

    private List<ModelEntry> entries(int tree) {
        return List.copyOf(tree(tree).values());
    }

    private long count(int tree) {
        return tree(tree).values().stream().filter(ModelEntry::isCounted).count();
    }
}
