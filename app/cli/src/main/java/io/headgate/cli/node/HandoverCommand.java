package io.headgate.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.process.HandoverRequestListener;
import io.headgate.process.HandoverSocket;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate handover PID}: replaces a running process with a new one without downtime. */
@Command(
        name = "handover",
        description = {
            "Replace a running headgate run or store serve with a new process, without downtime."
                    + " The new process has the same arguments and uses the current program and"
                    + " configuration. A node warms up first, while the old process serves."
                    + " Returns once the new process is serving; the old one drains its"
                    + " connections. If the new process fails to start, the old one keeps serving and the"
                    + " exit code is 1.",
        },
        mixinStandardHelpOptions = true)
public final class HandoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PID", description = "ID of the running process.")
    private long process;

    @Option(names = "--no-warm-up", description = "Take over without the JIT warm-up, which can take a minute.")
    private boolean skipsWarmUp;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try {
            Path desk = HandoverSocket.ofProcess(process);
            try (SocketChannel channel = connect(desk)) {
                String request =
                        skipsWarmUp ? HandoverRequestListener.ASKED_WITHOUT_WARM_UP : HandoverRequestListener.ASKED;
                channel.write(ByteBuffer.wrap((request + "\n").getBytes(UTF_8)));
                var lines = new BufferedReader(Channels.newReader(channel, UTF_8));
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.equals(HandoverRequestListener.DONE)) {
                        return CommandLine.ExitCode.OK;
                    }
                    if (line.startsWith(HandoverRequestListener.FAILED)) {
                        return CommandError.say(spec, explain(line.substring(HandoverRequestListener.FAILED.length())));
                    }
                    out.println(line);
                    out.flush();
                }
                return CommandError.say(spec, "process " + process + " exited before the handover was complete");
            }
        } catch (IOException e) {
            return CommandError.say(spec, ErrorText.of(e));
        }
    }

    private String explain(String failure) {
        return skipsWarmUp && failure.endsWith(HandoverRequestListener.UNKNOWN_REQUEST_SUFFIX)
                ? "process " + process + " runs a version without --no-warm-up. Repeat the command without it."
                : failure;
    }

    private SocketChannel connect(Path desk) throws IOException {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(desk));
        } catch (IOException e) {
            throw new IOException(
                    "cannot reach process " + process + " at " + desk + ": " + ErrorText.of(e)
                            + ". The process must be a headgate run or store serve that is ready. A witness has no"
                            + " handover; restart it instead.",
                    e);
        }
    }
}
