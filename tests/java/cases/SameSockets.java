import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import jdk.net.ExtendedSocketOptions;

/** Sockets and channels answer as in a real JVM. */
final class SameSockets extends Answers {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    static void halfClose() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, ANY_PORT.getAddress());
            Socket client = new Socket((String) null, server.getLocalPort()); Socket accepted = server.accept()) {
            InputStream in = accepted.getInputStream();
            accepted.setSoTimeout(5000);
            client.getOutputStream().write(new byte[2]);
            client.getOutputStream().write(1);
            client.shutdownOutput();
            while (in.available() < 3) {
                continue; // a loop that only polls
            }
            print(() -> in.readAllBytes().length, does(() -> accepted.getOutputStream().write(7)),
                client.getInputStream()::read, () -> client.getLocalAddress().isLoopbackAddress(),
                does(() -> accepted.setSoLinger(true, 0)), () -> accepted.getOption(StandardSocketOptions.SO_LINGER),
                does(accepted::close), client.getInputStream()::read);
        }
    }

    static void twoWriters() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, ANY_PORT.getAddress());
            Socket client = new Socket((String) null, server.getLocalPort()); Socket accepted = server.accept()) {
            FutureTask<Integer> reader = inThread(() -> accepted.getInputStream().readAllBytes().length);
            writeInTwoThreads(client.getOutputStream());
            print(reader::get);
        }
    }

    static void optionsOfLinux() throws Exception {
        try (ServerSocket server = new ServerSocket(); SocketChannel client = SocketChannel.open()) {
            print(does(() -> server.setOption(StandardSocketOptions.SO_REUSEPORT, true)),
                does(() -> client.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 30)),
                () -> client.getOption(ExtendedSocketOptions.TCP_KEEPIDLE));
        }
    }

    static void supportedOptions() throws Exception {
        for (AutoCloseable socket : List.of(new Socket(), new ServerSocket(), new DatagramSocket(null))) {
            printSorted((Set<?>) socket.getClass().getMethod("supportedOptions").invoke(socket));
            socket.close();
        }
        for (var channel : List.of(SocketChannel.open(), ServerSocketChannel.open(), DatagramChannel.open())) {
            printSorted(channel.supportedOptions());
            print(does(() -> channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 30)), does(channel::close));
        }
    }

    private static void printSorted(Set<?> options) {
        options.stream().map(String::valueOf).sorted().forEach(name -> print(() -> name));
    }

    static void statesOfChannels() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open(); SocketChannel client = SocketChannel.open()) {
            ByteBuffer bytes = ByteBuffer.allocate(4);
            print(server::accept, does(() -> server.bind(ANY_PORT)), () -> server.bind(ANY_PORT),
                does(() -> server.socket().setSoTimeout(5)), server.socket()::accept, client::shutdownOutput,
                () -> client.bind(server.getLocalAddress()), () -> client.bind(ANY_PORT).socket().getLocalPort() > 0,
                () -> client.connect(server.getLocalAddress()), () -> client.connect(server.getLocalAddress()),
                () -> client.setOption(StandardSocketOptions.SO_SNDBUF, -1),
                () -> client.getOption(StandardSocketOptions.SO_BROADCAST), () -> client.read(bytes.asReadOnlyBuffer()),
                () -> server.accept().write(ByteBuffer.allocate(6)),
                () -> client.read(new ByteBuffer[] {bytes, ByteBuffer.allocate(4)}),
                () -> client.shutdownOutput().write(bytes.clear()), client.socket()::isOutputShutdown,
                does(Thread.currentThread()::interrupt), () -> client.read(bytes), Thread::interrupted,
                client::getLocalAddress);
        }
    }

    static void selectorsAndPipes() throws Exception {
        Pipe pipe = Pipe.open();
        Selector selector = Selector.open();
        SelectionKey key = pipe.sink().configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
        ByteBuffer much = ByteBuffer.allocate(5 << 20);
        print(selector::select, selector::select, () -> selector.select(-1), () -> selector.selectedKeys().add(key),
            () -> key.interestOps(SelectionKey.OP_READ), () -> pipe.sink().write(much) < much.capacity(),
            () -> selector.selectedKeys().remove(key), selector::selectNow, does(selector::close), selector::keys,
            () -> pipe.source().configureBlocking(false).register(selector, 0));
        pipe.source().configureBlocking(true);
        pipe.sink().configureBlocking(true);
        FutureTask<Integer> reader = inThread(() -> Channels.newInputStream(pipe.source()).readAllBytes().length);
        print(does(() -> pipe.sink().write(much)), does(pipe.sink()::close), reader::get);
    }

    static void datagrams() throws Exception {
        try (DatagramSocket socket = new DatagramSocket(ANY_PORT); DatagramChannel channel = DatagramChannel.open()) {
            DatagramPacket packet = new DatagramPacket(new byte[4], 4);
            ByteBuffer[] two = {ByteBuffer.allocate(1), ByteBuffer.allocate(5)};
            print(() -> channel.write(two), does(() -> channel.bind(ANY_PORT).connect(socket.getLocalSocketAddress())),
                () -> channel.write(two), does(() -> socket.receive(packet)), packet::getLength,
                does(() -> socket.send(packet)), () -> channel.read(new ByteBuffer[] {two[0].clear(), two[1].clear()}),
                two[1]::position, does(() -> socket.setSoTimeout(5)), does(() -> socket.receive(packet)),
                does(socket::close), () -> channel.write(two), () -> channel.read(two[0].clear()));
        }
    }
}
