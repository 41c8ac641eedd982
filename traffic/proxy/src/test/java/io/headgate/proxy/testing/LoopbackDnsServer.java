package io.headgate.proxy.testing;

import io.headgate.testkit.FreePorts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A DNS server on loopback, over UDP and TCP, whose responses must not be cached. Thread-safe. */
public final class LoopbackDnsServer implements AutoCloseable {
    /** What it does with all questions. */
    public enum Mood {
        ANSWERS,
        CANNOT_SAY,
        IS_SILENT
    }

    private final DatagramSocket datagrams;
    private final ServerSocket connections;
    private final Map<String, List<InetAddress>> addresses = new ConcurrentHashMap<>();
    private final AtomicInteger questions = new AtomicInteger();
    private final Map<String, List<Record>> services = new ConcurrentHashMap<>();
    private volatile Mood mood = Mood.ANSWERS;

    public LoopbackDnsServer() throws IOException {
        connections = new ServerSocket(FreePorts.next(), 16, InetAddress.getLoopbackAddress());
        datagrams = new DatagramSocket(connections.getLocalPort(), InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::datagrams);
        Thread.ofVirtual().start(this::connections);
    }

    public int port() {
        return connections.getLocalPort();
    }

    /** From now on; with no address there is the name all the same. */
    public LoopbackDnsServer knows(String name, String... its) {
        addresses.put(name + ".", Arrays.stream(its).map(InetAddress::ofLiteral).toList());
        return this;
    }

    /** Gives a name SRV records, each in the syntax of a zone file. */
    public void serves(String name, List<String> records) throws IOException {
        List<Record> parsed = new ArrayList<>();
        for (String record : records) {
            parsed.add(Record.fromString(Name.fromString(name + "."), Type.SRV, DClass.IN, 9, record, Name.root));
        }
        services.put(name + ".", parsed);
    }

    public void refuseTcp() throws IOException {
        connections.close();
    }

    public void forgets(String name) {
        addresses.remove(name + ".");
    }

    public void turns(Mood next) {
        mood = next;
    }

    public int questions() {
        return questions.get();
    }

    private byte[] answer(byte[] question, int length, int most) throws IOException {
        questions.incrementAndGet();
        Message asked = new Message(Arrays.copyOf(question, length));
        Message answer = new Message(asked.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        Record wanted = asked.getQuestion();
        answer.addRecord(wanted, Section.QUESTION);
        Name name = wanted.getName();
        List<InetAddress> known = addresses.get(name.toString());
        if (mood == Mood.CANNOT_SAY) {
            answer.getHeader().setRcode(Rcode.SERVFAIL);
        } else if (services.containsKey(name.toString())) {
            services.get(name.toString()).forEach(record -> answer.addRecord(record, Section.ANSWER));
        } else if (known == null) {
            answer.getHeader().setRcode(Rcode.NXDOMAIN);
        } else {
            for (InetAddress address : known) {
                boolean isFour = address.getAddress().length == 4;
                if (wanted.getType() == (isFour ? Type.A : Type.AAAA)) {
                    answer.addRecord(
                            isFour
                                    ? new ARecord(name, DClass.IN, 0, address)
                                    : new AAAARecord(name, DClass.IN, 0, address),
                            Section.ANSWER);
                }
            }
        }
        return answer.toWire(most);
    }

    private void datagrams() {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        while (!datagrams.isClosed()) {
            try {
                packet.setLength(512);
                datagrams.receive(packet);
                if (mood != Mood.IS_SILENT) {
                    byte[] answer = answer(packet.getData(), packet.getLength(), 512);
                    datagrams.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
                }
            } catch (IOException _) {
                // Closed, or a client that did not wait.
            }
        }
    }

    private void connections() {
        while (!connections.isClosed()) {
            try (Socket socket = connections.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] question = new byte[in.readUnsignedShort()];
                in.readFully(question);
                byte[] answer = answer(question, question.length, 65_535);
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeShort(answer.length);
                out.write(answer);
            } catch (IOException _) {
                // Closed, or a client that did not wait.
            }
        }
    }

    @Override
    public void close() throws IOException {
        datagrams.close();
        connections.close();
    }
}
