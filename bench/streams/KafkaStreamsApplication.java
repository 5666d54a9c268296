// The Kafka Streams side of the benchmark. Runs the topologies of workloads.ts and prints the same
// progress lines as application.ts.

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;

public final class KafkaStreamsApplication {
  private static final Serde<String> TEXT = Serdes.String();

  private static final class Restores implements StateRestoreListener {
    @Override
    public void onRestoreStart(TopicPartition from, String store, long start, long end) {
      say("restoring");
    }

    @Override
    public void onBatchRestored(TopicPartition from, String store, long end, long count) {}

    @Override
    public void onRestoreEnd(TopicPartition from, String store, long count) {
      say("restored");
    }
  }

  private static void say(String word) {
    System.out.println(word);
    System.out.flush();
  }

  private static void build(StreamsBuilder builder, String workload, Runnable count) {
    switch (workload) {
      case "map" -> builder
          .stream("input", Consumed.with(Serdes.ByteArray(), TEXT))
          .mapValues(value -> value.toUpperCase(Locale.ROOT))
          .peek((key, value) -> count.run())
          .to("output", Produced.with(Serdes.ByteArray(), TEXT));
      case "word-count" -> builder
          .stream("input", Consumed.with(TEXT, TEXT))
          .flatMapValues(value -> Arrays.asList(value.split(" ")))
          .selectKey((key, value) -> value)
          .repartition(Repartitioned.with(TEXT, TEXT).withName("words"))
          .peek((key, value) -> count.run())
          .groupByKey(Grouped.with(TEXT, TEXT))
          .count(Materialized.as("store"))
          .toStream()
          .to("output", Produced.with(TEXT, Serdes.Long()));
      case "windowed-count" -> builder
          .stream("input", Consumed.with(TEXT, TEXT))
          .peek((key, value) -> count.run())
          .groupByKey(Grouped.with(TEXT, TEXT))
          .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(10)))
          .count(Materialized.as("store"))
          .toStream()
          .map((window, value) -> KeyValue.pair(window.key(), value))
          .to("output", Produced.with(TEXT, Serdes.Long()));
      default -> builder
          .table("input", Consumed.with(TEXT, Serdes.ByteArray()), Materialized.as("store"))
          .toStream()
          .peek((key, value) -> count.run());
    }
  }

  public static void main(String[] arguments) throws Exception {
    long expected = Long.parseLong(arguments[4]);
    var seen = new AtomicLong();
    var done = new CountDownLatch(expected > 0 ? 1 : 0);
    var builder = new StreamsBuilder();
    build(builder, arguments[0], () -> {
      long count = seen.incrementAndGet();
      if (count == 1) say("first");
      if (count == expected) done.countDown();
    });
    var settings = new Properties();
    settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, arguments[1]);
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, arguments[2]);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, arguments[3]);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    if (arguments[0].equals("table")) {
      // Otherwise the last results wait for a long commit interval, and a restart waits for the old
      // session to expire.
      settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 1_000);
      settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 6_000);
      settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 1_000);
    }
    var running = new CountDownLatch(1);
    var application = new KafkaStreams(builder.build(), settings);
    application.setStateListener((now, before) -> {
      if (now == KafkaStreams.State.RUNNING) running.countDown();
    });
    application.setGlobalStateRestoreListener(new Restores());
    application.start();
    running.await();
    say("running");
    done.await();
    say("done");
    application.close();
    say("closed");
    Thread.sleep(Long.MAX_VALUE);
  }
}
