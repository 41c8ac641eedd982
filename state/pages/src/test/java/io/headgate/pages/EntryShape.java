package io.headgate.pages;

import java.util.List;
import java.util.random.RandomGenerator;

/** A family of keys and values that stresses one aspect of the tree, and generates random edits of it. */
enum EntryShape {
    /** Hundreds of entries per leaf; includes the empty key and the bytes 0 and 255. */
    TINY(/* keys= */ 4000, /* maxValueBytes= */ 8),
    TYPICAL(1500, 600),
    /** Nodes compress well, and separators are long. */
    LONG_PREFIX(1000, 200),
    /** Neighbours share a long prefix but nodes do not, so branches have few children and trees are high. */
    LONG_SEPARATORS(300, 50),
    /** Values around one page and around the size limit of a node. */
    OVERFLOWING(60, 40_000);

    final int keys;
    private final int maxValueBytes;

    EntryShape(int keys, int maxValueBytes) {
        this.keys = keys;
        this.maxValueBytes = maxValueBytes;
    }

    String key(int number) {
        String digits = "" + (char) (number >> 8) + (char) (number & 0xff);
        return switch (this) {
            case TINY -> number == 0 ? "" : number % 256 == 0 ? digits.substring(0, 1) : digits;
            case TYPICAL, OVERFLOWING -> "/registry/" + digits + "x".repeat(number % 7);
            case LONG_PREFIX -> "\u00ff".repeat(500 + number / 400) + digits;
            case LONG_SEPARATORS -> (char) (number / 5) + "-".repeat(1900) + digits;
        };
    }

    ModelEntry entry(int number, long stamp, RandomGenerator random) {
        int length = random.nextInt(1 + (maxValueBytes >> random.nextInt(4)));
        String value = (random.nextInt() + ",").repeat(length / 2 + 1).substring(0, length);
        return new ModelEntry(key(number), value, stamp, random.nextInt(4) > 0);
    }

    /** Puts or deletes a run of keys or scattered ones, and calls {@code afterEach} after each change. */
    void edit(PageEditor editor, TreesModel model, long stamp, RandomGenerator random, Runnable afterEach) {
        int tree = random.nextInt(4) == 0 ? PageFile.TREES - 1 : 0;
        int count = 1 + random.nextInt(Math.max(1, keys >> random.nextInt(7)));
        int first = random.nextInt(keys - count + 1);
        int kind = random.nextInt(8);
        if (kind == 0) {
            int survivors = random.nextInt(3);
            for (String key : List.copyOf(model.tree(tree).keySet())) {
                if (random.nextInt(32) >= survivors) {
                    model.delete(editor, tree, key);
                    afterEach.run();
                }
            }
            return;
        }
        boolean isScattered = random.nextBoolean();
        for (int i = 0; i < count; i++) {
            int number = isScattered ? random.nextInt(keys) : first + i;
            if (kind <= 2) {
                model.delete(editor, tree, key(number));
            } else {
                model.put(editor, tree, entry(number, stamp, random));
            }
            afterEach.run();
        }
    }
}
