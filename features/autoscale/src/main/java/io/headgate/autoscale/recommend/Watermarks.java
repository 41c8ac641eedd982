package io.headgate.autoscale.recommend;

/**
 * The low and high utilization thresholds that trigger a resize, and the size chosen then. Usage between the
 * watermarks, inclusive, changes nothing. Usage outside them selects the size at which utilization equals {@link #aim},
 * their geometric mean.
 *
 * <p>Why the geometric mean: after a change, usage has to rise by the same factor as it would have to fall before
 * anything changes again. So the size depends on the usage alone, and the same usage gives the same size back. With
 * 0.375 and 0.75, 80 of 100 give 151, 120 give 227, and 80 give 151 again. An arithmetic mean would drift.
 *
 * @param low part of the size, more than 0
 * @param high part of the size, more than {@code low}, at most 1
 */
public record Watermarks(double low, double high) {
    public Watermarks {
        if (!(low > 0 && low < high && high <= 1)) {
            throw new IllegalArgumentException(
                    "watermarks: " + low + " and " + high + " (expected: the low one first, both within 0..1)");
        }
    }

    /** Those that have this aim. */
    static Watermarks aimedAt(double aim, double high) {
        return new Watermarks(aim * aim / high, high);
    }

    /** The part of a new size that is used. */
    public double aim() {
        return Math.sqrt(low * high);
    }

    /** The size to have when this many units are used of one of {@code size}; {@code size} itself where it fits. */
    public double wanted(double used, double size) {
        return fits(used, size) ? size : used / aim();
    }

    /** Returns whether this usage of a size is between the watermarks. */
    boolean fits(double used, double size) {
        return used >= low * size && used <= high * size;
    }
}
