package io.headgate.log;

import io.headgate.disk.Disk;
import java.util.ArrayList;
import java.util.List;

/** Verifies all log and checkpoint files of a directory without changing them. */
public final class LogVerifier {
    private LogVerifier() {}

    /**
     * Everything that is not as it should be, the checkpoint first, then the log by file; empty if all is well. Files
     * of others are not looked at.
     *
     * @throws LogFormatException if a file is of another version, cluster or member
     */
    public static List<LogProblem> verify(Disk disk, LogIdentity identity) {
        List<LogProblem> findings = new ArrayList<>();
        LogProblem finding = CheckpointScan.in(disk, chunk -> {}).finding();
        if (finding != null) {
            findings.add(finding);
        }
        findings.addAll(LogScan.of(disk, identity).findings());
        return List.copyOf(findings);
    }
}
