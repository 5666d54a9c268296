// Java side of the codec benchmark: runs Kafka's generated classes on the same bytes. Prints one
// line of JSON with the thread CPU time (microseconds) and bytes allocated per call. Record buffers
// are passed by reference, as in the broker.
//
//   java -cp 'test/oracle/lib/*' bench/codec/Codec.java 300 < hex lines: produce, fetch, metadata

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

public final class Codec {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int MEMORY_CALLS = 200;
    /** Holds the last result so the JIT can't optimize the call away. */
    private static volatile Object kept;

    private interface Decode {
        ApiMessage of(ByteBufferAccessor bytes);
    }

    private static double cpuMicroseconds() {
        return THREADS.getCurrentThreadCpuTime() / 1000.0;
    }

    private static double turn(Supplier<Object> call, int ms) {
        double started = cpuMicroseconds();
        long calls = 0;
        for (int batch = 1; cpuMicroseconds() - started < 1000.0 * ms; batch = Math.min(2 * batch, 256)) {
            for (int i = 0; i < batch; i++) kept = call.get();
            calls += batch;
        }
        return (cpuMicroseconds() - started) / calls;
    }

    private static long bytesOf(Supplier<Object> call) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < MEMORY_CALLS; i++) kept = call.get();
        return (THREADS.getCurrentThreadAllocatedBytes() - before) / MEMORY_CALLS;
    }

    private static String measured(Supplier<Object> call, int ms) {
        turn(call, ms);
        return String.format("{\"us\":%.4f,\"bytes\":%d}", turn(call, ms), bytesOf(call));
    }

    /** Encodes a message with its header: 11 bytes for a request, 5 for a response. */
    private static Object sent(ApiMessage value, short version) {
        if (value instanceof ProduceRequestData) {
            RequestHeaderData data = new RequestHeaderData()
                .setRequestApiKey(ApiKeys.PRODUCE.id).setRequestApiVersion(version).setClientId("");
            return SendBuilder.buildRequestSend(new RequestHeader(data, (short) 2), value);
        }
        return SendBuilder.buildResponseSend(new ResponseHeader(new ResponseHeaderData(), (short) 1), value, version);
    }

    private static void rows(Map<String, String> rows, String name, byte[] bytes, short version, int ms, Decode decode) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        ApiMessage value = decode.of(new ByteBufferAccessor(buffer.duplicate()));
        ByteBuffer again = MessageUtil.toByteBufferAccessor(value, version).buffer();
        byte[] back = Arrays.copyOfRange(again.array(), 0, again.limit());
        if (!Arrays.equals(back, bytes)) throw new IllegalStateException(name + ": round trip changed the bytes");
        rows.put(name + " decode", measured(() -> decode.of(new ByteBufferAccessor(buffer.duplicate())), ms));
        rows.put(name + " encode", measured(() -> sent(value, version), ms));
    }

    public static void main(String[] arguments) throws Exception {
        int ms = Integer.parseInt(arguments[0]);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        HexFormat hex = HexFormat.of();
        Map<String, String> rows = new LinkedHashMap<>();
        rows(rows, "produce", hex.parseHex(lines.readLine()), (short) 9, ms, b -> new ProduceRequestData(b, (short) 9));
        rows(rows, "fetch", hex.parseHex(lines.readLine()), (short) 12, ms, b -> new FetchResponseData(b, (short) 12));
        rows(rows, "metadata", hex.parseHex(lines.readLine()), (short) 12, ms, b -> new MetadataResponseData(b, (short) 12));
        StringJoiner all = new StringJoiner(",", "{", "}");
        rows.forEach((row, text) -> all.add("\"" + row + "\":" + text));
        System.out.println(all);
    }
}
