// Message sets in formats 0 and 1, written by Kafka's own builder, and the records that Kafka reads from them: one
// JSON object per line.

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

public class OldRecords {
  static final long TIME = 1_400_000_000_000L;
  static final List<CompressionType> CODECS =
      List.of(CompressionType.NONE, CompressionType.GZIP, CompressionType.SNAPPY, CompressionType.LZ4);

  public static void main(String[] words) {
    for (byte magic : new byte[] {0, 1}) {
      for (CompressionType codec : CODECS) {
        write(magic, codec, TimestampType.CREATE_TIME);
        if (magic == 1) write(magic, codec, TimestampType.LOG_APPEND_TIME);
      }
    }
  }

  static void write(byte magic, CompressionType codec, TimestampType type) {
    ByteBuffer room = ByteBuffer.allocate(1 << 20);
    // Two sets, as if from two produce requests.
    append(room, magic, codec, type, 100, 3);
    append(room, magic, codec, type, 200, 40);
    room.flip();
    StringJoiner records = new StringJoiner(",", "[", "]");
    for (RecordBatch batch : MemoryRecords.readableRecords(room).batches()) {
      for (Record record : batch) {
        records.add("{\"offset\":" + record.offset() + ",\"timestamp\":" + record.timestamp()
            + ",\"timestampType\":" + batch.timestampType().id
            + ",\"key\":" + base64(record.key()) + ",\"value\":" + base64(record.value()) + "}");
      }
    }
    byte[] bytes = new byte[room.remaining()];
    room.get(bytes);
    System.out.println("{\"magic\":" + magic + ",\"codec\":\"" + codec.name + "\",\"appendTime\":"
        + (type == TimestampType.LOG_APPEND_TIME) + ",\"bytes\":" + base64(ByteBuffer.wrap(bytes))
        + ",\"records\":" + records + "}");
  }

  static void append(ByteBuffer room, byte magic, CompressionType codec, TimestampType type, long base, int count) {
    long appendTime = type == TimestampType.LOG_APPEND_TIME ? TIME + 5_000 : RecordBatch.NO_TIMESTAMP;
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(ByteBuffer.allocate(1 << 16), magic, Compression.of(codec).build(), type, base, appendTime);
    for (int i = 0; i < count; i++) {
      byte[] key = i % 3 == 0 ? null : ("key-" + i).getBytes();
      byte[] value = i % 5 == 1 ? null : ("value-" + i + "-").repeat(i % 7).getBytes();
      // Compaction leaves gaps between offsets.
      builder.appendWithOffset(base + i + i / 2, TIME + i, key, value);
    }
    room.put(builder.build().buffer());
  }

  static String base64(ByteBuffer bytes) {
    if (bytes == null) return "null";
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return '"' + Base64.getEncoder().encodeToString(copy) + '"';
  }
}
