import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** The copy app-1 sends a byte a second on two connections. A pause of app-2 must time out neither of its readers. */
public final class Paused {
    private static final int ROUNDS = 10;

    private Paused() { }

    public static void main(String[] arguments) throws Exception {
        if ("app-1".equals(InetAddress.getLocalHost().getHostName())) {
            send();
            return;
        }
        Thread.sleep(2000);
        Thread[] readers = {new Thread(Paused::read), new Thread(Paused::read)};
        for (Thread reader : readers) {
            reader.start();
        }
        for (Thread reader : readers) {
            while (reader.isAlive()) {
                Thread.sleep(50);
            }
        }
    }

    private static void send() throws IOException, InterruptedException {
        ServerSocket listener = new ServerSocket(7000);
        try (Socket a = listener.accept(); Socket b = listener.accept()) {
            for (int i = 0; i < ROUNDS; i++) {
                a.getOutputStream().write(i);
                b.getOutputStream().write(i);
                Thread.sleep(1000);
            }
        }
    }

    private static void read() {
        try (Socket own = new Socket("app-1", 7000)) {
            own.setSoTimeout(3000);
            System.out.println("got " + own.getInputStream().readAllBytes().length + " bytes");
        } catch (IOException problem) {
            System.out.println("failed: " + problem);
        }
    }
}
