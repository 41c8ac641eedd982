package io.headgate.dns.map;

import java.util.Arrays;

/**
 * A priority queue of client networks, ordered by the cost of moving them to another site: a binary heap in two arrays.
 * On equal costs the lower network comes first, so the order does not depend on how the heap was filled. Confined to
 * one thread.
 */
final class MoveQueue {
    private double[] costs = new double[8];
    private int[] networks = new int[8];
    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    /** The cheapest network. Wrong if there is none. */
    int first() {
        return networks[0];
    }

    /** What the cheapest network costs. Wrong if there is none. */
    double firstCost() {
        return costs[0];
    }

    void add(double cost, int network) {
        if (size == networks.length) {
            costs = Arrays.copyOf(costs, 2 * size);
            networks = Arrays.copyOf(networks, 2 * size);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (!isBefore(cost, network, parent)) {
                break;
            }
            copy(parent, hole);
            hole = parent;
        }
        costs[hole] = cost;
        networks[hole] = network;
    }

    void removeFirst() {
        size--;
        double cost = costs[size];
        int network = networks[size];
        int hole = 0;
        while (2 * hole + 1 < size) {
            int child = 2 * hole + 1;
            if (child + 1 < size && isBefore(costs[child + 1], networks[child + 1], child)) {
                child++;
            }
            if (isBefore(cost, network, child)) {
                break;
            }
            copy(child, hole);
            hole = child;
        }
        costs[hole] = cost;
        networks[hole] = network;
    }

    private boolean isBefore(double cost, int network, int slot) {
        return cost < costs[slot] || (cost == costs[slot] && network < networks[slot]);
    }

    private void copy(int from, int to) {
        costs[to] = costs[from];
        networks[to] = networks[from];
    }
}
