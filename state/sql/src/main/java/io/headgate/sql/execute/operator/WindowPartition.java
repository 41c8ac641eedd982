package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.RowOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of one partition, divided into groups of peers: rows that are equal in the window's order. */
final class WindowPartition {
    private final List<@Nullable Object[]> rows;
    private final int[] groupOfRow;

    /** The first row of each group, and after the last group the number of rows. */
    private final int[] groupStarts;

    private final int groupCount;

    WindowPartition(List<@Nullable Object[]> rows, RowOrder order) {
        this.rows = rows;
        groupOfRow = new int[rows.size()];
        groupStarts = new int[rows.size() + 1];
        int groups = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (i == 0 || order.compare(rows.get(i - 1), rows.get(i)) != 0) {
                groupStarts[groups++] = i;
            }
            groupOfRow[i] = groups - 1;
        }
        groupStarts[groups] = rows.size();
        groupCount = groups;
    }

    int size() {
        return rows.size();
    }

    @Nullable
    Object[] row(int index) {
        return rows.get(index);
    }

    int group(int row) {
        return groupOfRow[row];
    }

    /** Returns the first row of a group. A group outside the partition starts at its nearest end. */
    int groupStart(long group) {
        return groupStarts[Math.clamp(group, 0, groupCount)];
    }

    int firstPeer(int row) {
        return groupStarts[groupOfRow[row]];
    }

    /** Returns the row after the last peer. */
    int afterPeers(int row) {
        return groupStarts[groupOfRow[row] + 1];
    }
}
