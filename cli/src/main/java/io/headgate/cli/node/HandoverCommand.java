package io.headgate.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate handover PID}: replaces a running process with a new one without downtime. */
@Command(
        name = "handover",
        description = {
            "Have a new process take over from a running headgate run or store serve, without a gap: with the same"
                    + " arguments, and the program and configuration as they are now. Ends when the new one serves; the"
                    + " old one ends what is under way. If the new one does not come to serve, the old one goes on, and"
                    + " this exits with 1.",
        },
        mixinStandardHelpOptions = true)
public final class HandoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PID", description = "The running process.")
    private long process;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try {
            Path desk = HandoverSocket.ofProcess(process);
            try (SocketChannel channel = connect(desk)) {
                channel.write(ByteBuffer.wrap((HandoverRequestListener.ASKED + "\n").getBytes(UTF_8)));
                var lines = new BufferedReader(Channels.newReader(channel, UTF_8));
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.equals(HandoverRequestListener.DONE)) {
                        return CommandLine.ExitCode.OK;
                    }
                    if (line.startsWith(HandoverRequestListener.FAILED)) {
                        return CommandError.say(spec, line.substring(HandoverRequestListener.FAILED.length()));
                    }
                    out.println(line);
                    out.flush();
                }
                return CommandError.say(spec, "process " + process + " ended before it had handed over");
            }
        } catch (IOException e) {
            return CommandError.say(spec, String.valueOf(e.getMessage()));
        }
    }

    private SocketChannel connect(Path desk) throws IOException {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(desk));
        } catch (IOException e) {
            throw new IOException(
                    "process " + process + " cannot be asked at " + desk + ": " + e.getMessage()
                            + " (expected: a headgate run or store serve that is ready)",
                    e);
        }
    }
}
