package zksim.runtime;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** What all channels do with their buffers. */
final class Buffers {
    private Buffers() { }

    static ByteBuffer writable(ByteBuffer buffer) {
        if (buffer.isReadOnly()) {
            throw new IllegalArgumentException("Read-only buffer");
        }
        return buffer;
    }

    static List<ByteBuffer> range(ByteBuffer[] buffers, int first, int count) {
        Objects.checkFromIndexSize(first, count, buffers.length);
        return Arrays.asList(buffers).subList(first, first + count);
    }
}
