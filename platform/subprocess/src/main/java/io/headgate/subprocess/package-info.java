/**
 * Starts a user's program so that every process that it creates can later be found and stopped. Depends on the JDK
 * only.
 *
 * {@snippet lang=java :
 * ProcessFamily family = ProcessFamily.startCommand(new ProcessBuilder("./resize.sh"));
 * if (!family.process().waitFor(30, TimeUnit.SECONDS)) {
 *     family.kill();
 * }
 * }
 *
 * <p>{@link io.headgate.subprocess.ProcessFamily} defines which processes belong to a program, and
 * {@link io.headgate.subprocess.ProcessEntry} reads one process from {@code /proc}. Without {@code /proc}, a family
 * consists of the program and the descendants that were seen while their parents ran.
 *
 * <h2>Design notes</h2>
 *
 * <p>{@link java.lang.ProcessHandle#descendants} loses a process as soon as its parent exits. A cgroup would be exact,
 * but an unprivileged process can create one only in a delegated subtree, which the systemd unit and containers do not
 * have. A subreaper loses its orphans when it exits, so it would not survive a handover. A process group or session can
 * be left with {@code setsid(2)}, and its number is reused once it is empty.
 *
 * <p>A family therefore has a random mark that every descendant inherits, and that another process can read after a
 * restart. It is an environment variable and, for a service, also the soft {@code RLIMIT_LOCKS}. Linux has not enforced
 * that limit since 2.4.25. Unlike the environment, it survives {@code env -i} and servers such as nginx that overwrite
 * their environment with a process title. The marks prevent accidents; they do not confine a hostile program.
 *
 * <p>The JDK cannot run code between {@code fork} and {@code exec}, so {@code setsid(1)} and {@code prlimit(1)} set the
 * session and the limit. Both replace themselves with the program, which keeps the PID and the exit status.
 */
@NullMarked
package io.headgate.subprocess;

import org.jspecify.annotations.NullMarked;
