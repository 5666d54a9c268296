// Runs topologies in Kafka Streams' TopologyTestDriver. Each input line is a case, {topology,
// inputs}, in the format of the recorded examples. Each output line lists the records written as
// [input, topic, key, value, timestamp, headers], with bytes in hex.
//
//   java -cp 'bench/peer/lib/*' clients/streams/test/diff/KafkaStreams.java

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.test.TestRecord;

@SuppressWarnings({"unchecked", "rawtypes"})
class KafkaStreams {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Serde<String> TEXT = Serdes.String();
  static int count = 0;

  public static void main(String[] args) throws Exception {
    var in = new BufferedReader(new InputStreamReader(System.in));
    var out = new PrintStream(new java.io.FileOutputStream(java.io.FileDescriptor.out), false);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      out.println(new KafkaStreams().run(JSON.readTree(line)));
      out.flush();
    }
  }

  /** A stream, table or group, with its serdes. */
  record Part(Object made, Serde key, Serde value) {
    Part as(Object next) { return new Part(next, key, value); }
    Part as(Object next, Serde nextValue) { return new Part(next, key, nextValue); }
    KStream stream() { return made instanceof KTable table ? table.toStream() : (KStream) made; }
  }

  final Map<String, Part> parts = new HashMap<>();
  final Properties config = new Properties();
  StreamsBuilder builder;

  ObjectNode run(JsonNode given) {
    var result = JSON.createObjectNode();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "app");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "nowhere:1");
    // A driver that fails to start leaves its stores open.
    config.put(StreamsConfig.STATE_DIR_CONFIG, System.getProperty("state", "/tmp/kafka-streams-cases") + "/" + count++);
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    config.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
    // Otherwise results depend on processing speed.
    config.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
    config.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
    builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(config)));
    try {
      for (var node : given.get("topology")) build(node);
      try (var driver = new TopologyTestDriver(builder.build(config), config, Instant.EPOCH)) {
        feed(driver, given.get("inputs"), result.putArray("outputs"));
        double dropped = 0;
        for (var metric : driver.metrics().entrySet())
          if (metric.getKey().name().equals("dropped-records-total")) dropped += (Double) metric.getValue().metricValue();
        result.put("dropped", (long) dropped);
      }
    } catch (RuntimeException failure) {
      Throwable cause = failure;
      while (cause.getCause() != null) cause = cause.getCause();
      result.put("error", cause.toString());
    }
    return result;
  }

  // ------------------------------------------------------------ records

  void feed(TopologyTestDriver driver, JsonNode inputs, ArrayNode outputs) {
    var topics = new HashMap<String, org.apache.kafka.streams.TestInputTopic<String, String>>();
    int at = 0;
    for (var input : inputs) {
      var topic = topics.computeIfAbsent(input.get("topic").asText(), name -> driver.createInputTopic(name, new StringSerializer(), new StringSerializer()));
      Headers headers = new RecordHeaders();
      input.path("headers").fields().forEachRemaining(each -> headers.add(each.getKey(), each.getValue().asText().getBytes()));
      topic.pipeInput(new TestRecord<>(textOf(input, "key"), textOf(input, "value"), headers, input.get("ts").asLong()));
      for (var name : new TreeSet<>(driver.producedTopicNames())) {
        if (name.startsWith("app-")) continue;
        var written = driver.createOutputTopic(name, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        while (!written.isEmpty()) add(outputs.addArray().add(at).add(name), written.readRecord());
      }
      at += 1;
    }
  }

  static void add(ArrayNode to, TestRecord<byte[], byte[]> record) {
    to.add(hexOf(record.key())).add(hexOf(record.value())).add(record.timestamp());
    var headers = to.addObject();
    for (Header header : record.headers()) headers.put(header.key(), new String(header.value()));
  }

  static String hexOf(byte[] bytes) { return bytes == null ? null : HexFormat.of().formatHex(bytes); }
  static String textOf(JsonNode node, String field) { return node.hasNonNull(field) ? node.get(field).asText() : null; }
  static Duration msOf(JsonNode node, String field) { return Duration.ofMillis(node.path(field).asLong()); }

  // ------------------------------------------------------------ functions

  static BiFunction<Object, Object, String> function(String name) {
    String word = name.substring(name.indexOf('=') + 1);
    return switch (name.split("=")[0]) {
      case "key" -> (key, value) -> key == null ? null : key.toString();
      case "value" -> (key, value) -> value == null ? null : value.toString();
      case "upper" -> (key, value) -> value == null ? null : value.toString().toUpperCase(Locale.ROOT);
      case "const" -> (key, value) -> word;
      case "part" -> (key, value) -> {
        String[] all = value == null ? new String[0] : value.toString().split(":");
        int at = Integer.parseInt(word);
        return at < all.length && !all[at].isEmpty() ? all[at] : null;
      };
      default -> throw new IllegalArgumentException(name);
    };
  }

  static Predicate<Object, Object> test(String name) {
    String word = name.substring(name.indexOf('=') + 1);
    return switch (name.split("=")[0]) {
      case "startsWith" -> (key, value) -> value != null && value.toString().startsWith(word);
      case "atLeast" -> (key, value) -> value != null && Long.parseLong(value.toString()) >= Long.parseLong(word);
      case "notNull" -> (key, value) -> value != null;
      default -> throw new IllegalArgumentException(name);
    };
  }

  static Reducer reducer(String name) {
    return switch (name) {
      case "append" -> (all, next) -> all + "" + next;
      case "last" -> (all, next) -> next;
      case "nullOnX" -> (all, next) -> "x".equals(next) ? null : all + "" + next;
      case "cut" -> (all, next) -> {
        int at = all.toString().indexOf(String.valueOf(next));
        String rest = at < 0 ? all.toString() : all.toString().substring(0, at) + all.toString().substring(at + next.toString().length());
        return rest.isEmpty() ? null : rest;
      };
      default -> throw new IllegalArgumentException(name);
    };
  }

  static final ValueJoiner PAIR = (left, right) -> left + "+" + right;

  // ------------------------------------------------------------ operators

  void build(JsonNode node) {
    String op = node.get("op").asText();
    Part from = parts.get(textOf(node, "from")), with = parts.get(textOf(node, "with"));
    Part made = switch (op) {
      case "stream" -> new Part(builder.stream(node.get("topic").asText(), Consumed.with(TEXT, TEXT)), TEXT, TEXT);
      case "table" -> new Part(builder.table(node.get("topic").asText(), Consumed.with(TEXT, TEXT), stored(node, TEXT)), TEXT, TEXT);
      case "globalTable" -> new Part(builder.globalTable(node.get("topic").asText(), Consumed.with(TEXT, TEXT)), TEXT, TEXT);
      case "filter" -> {
        var test = test(node.get("test").asText());
        yield from.as(from.made instanceof KTable table ? table.filter(test) : from.stream().filter(test));
      }
      case "mapValues" -> {
        var to = function(node.get("value").asText());
        ValueMapperWithKey mapper = to::apply;
        yield from.as(from.made instanceof KTable table ? table.mapValues(mapper) : from.stream().mapValues(mapper), TEXT);
      }
      case "selectKey" -> new Part(from.stream().selectKey(function(node.get("key").asText())::apply), TEXT, from.value);
      case "flatMapValues" -> from.as(from.stream().flatMapValues(value -> Arrays.asList(value.toString().split(" "))), TEXT);
      case "merge" -> from.as(from.stream().merge(with.stream()));
      case "repartition" -> from.as(from.stream().repartition(Repartitioned.with(from.key, from.value)));
      case "toStream" -> from.as(from.stream());
      case "toTable" -> from.as(from.stream().toTable(Materialized.with(from.key, from.value)));
      case "groupByKey" -> from.as(from.stream().groupByKey(Grouped.with(from.key, from.value)));
      case "groupBy" -> grouped(node, from);
      case "windowedBy" -> windowed(node, from);
      case "count" -> counted(node, from);
      case "reduce" -> reduced(node, from);
      case "cogroup" -> cogrouped(node, from, with);
      case "suppress" -> from.as(((KTable) from.made).suppress(suppression(node)));
      case "join", "leftJoin", "outerJoin" -> new Part(joined(op, node, from.made, with.made), from.key, TEXT);
      case "to" -> {
        from.stream().to(node.get("topic").asText(), Produced.with(from.key, from.value));
        yield null;
      }
      default -> throw new IllegalArgumentException(op);
    };
    if (made != null) parts.put(textOf(node, "id"), made);
  }

  static Materialized stored(JsonNode node, Serde value) {
    Materialized made = node.has("versionedMs")
      ? Materialized.as(Stores.persistentVersionedKeyValueStore(node.get("store").asText(), msOf(node, "versionedMs")))
      : node.has("store") ? Materialized.as(node.get("store").asText()) : Materialized.with(null, null);
    if (node.has("retentionMs")) made.withRetention(msOf(node, "retentionMs"));
    return made.withKeySerde(TEXT).withValueSerde(value);
  }

  static Part grouped(JsonNode node, Part from) {
    var key = function(node.get("key").asText());
    if (from.made instanceof KTable table) {
      var value = function(node.path("value").asText("value"));
      KeyValueMapper to = (k, v) -> org.apache.kafka.streams.KeyValue.pair(key.apply(k, v), value.apply(k, v));
      return new Part(table.groupBy(to, Grouped.with(TEXT, TEXT)), TEXT, TEXT);
    }
    return new Part(from.stream().groupBy(key::apply, Grouped.with(TEXT, from.value)), TEXT, from.value);
  }

  static Object windows(JsonNode node) {
    Duration size = msOf(node, "sizeMs"), grace = msOf(node, "graceMs");
    return switch (node.get("type").asText()) {
      case "tumbling" -> TimeWindows.ofSizeAndGrace(size, grace);
      case "hopping" -> TimeWindows.ofSizeAndGrace(size, grace).advanceBy(msOf(node, "advanceMs"));
      case "unlimited" -> UnlimitedWindows.of();
      case "sliding" -> SlidingWindows.ofTimeDifferenceAndGrace(size, grace);
      case "session" -> SessionWindows.ofInactivityGapAndGrace(size, grace);
      default -> throw new IllegalArgumentException(node.toString());
    };
  }

  static Serde windowedKey(JsonNode node, Serde key) {
    return node.get("type").asText().equals("session")
      ? new WindowedSerdes.SessionWindowedSerde(key)
      : new WindowedSerdes.TimeWindowedSerde(key, node.get("sizeMs").asLong());
  }

  static Part windowed(JsonNode node, Part from) {
    var group = (KGroupedStream) from.made;
    var emit = node.has("emit") ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
    Object windows = windows(node);
    Object made = windows instanceof Windows time ? group.windowedBy(time).emitStrategy(emit)
      : windows instanceof SlidingWindows sliding ? group.windowedBy(sliding).emitStrategy(emit)
      : group.windowedBy((SessionWindows) windows).emitStrategy(emit);
    return new Part(made, windowedKey(node, from.key), from.value);
  }

  static Part cogrouped(JsonNode node, Part from, Part with) {
    Aggregator add = (key, value, all) -> all + "" + value;
    Initializer empty = () -> "";
    var both = ((KGroupedStream) from.made).cogroup(add).cogroup((KGroupedStream) with.made, add);
    Materialized kept = Materialized.with(from.key, TEXT);
    if (!node.has("type")) return new Part(both.aggregate(empty, kept), from.key, TEXT);
    Merger merge = (key, earlier, later) -> earlier + "" + later;
    Object windows = windows(node);
    Object made = windows instanceof Windows time ? both.windowedBy(time).aggregate(empty, kept)
      : windows instanceof SlidingWindows sliding ? both.windowedBy(sliding).aggregate(empty, kept)
      : both.windowedBy((SessionWindows) windows).aggregate(empty, merge, kept);
    return new Part(made, windowedKey(node, from.key), TEXT);
  }

  static Part counted(JsonNode node, Part from) {
    var kept = stored(node, Serdes.Long());
    Object made = from.made instanceof KGroupedStream group ? group.count(kept)
      : from.made instanceof KGroupedTable group ? group.count(kept)
      : from.made instanceof TimeWindowedKStream group ? group.count(kept)
      : ((SessionWindowedKStream) from.made).count(kept);
    return from.as(made, Serdes.Long());
  }

  static Part reduced(JsonNode node, Part from) {
    var kept = stored(node, from.value);
    var add = reducer(node.path("add").asText("append"));
    return from.as(from.made instanceof KGroupedStream group ? group.reduce(add, kept)
      : from.made instanceof KGroupedTable group ? group.reduce(add, reducer(node.get("remove").asText()), kept)
      : from.made instanceof TimeWindowedKStream group ? group.reduce(add, kept)
      : ((SessionWindowedKStream) from.made).reduce(add, kept));
  }

  static Suppressed suppression(JsonNode node) {
    if (node.has("until")) return Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
    return Suppressed.untilTimeLimit(msOf(node, "untilMs"), node.has("maxRecords")
      ? Suppressed.BufferConfig.maxRecords(node.get("maxRecords").asLong()) : Suppressed.BufferConfig.unbounded());
  }

  static Object joined(String op, JsonNode node, Object left, Object right) {
    boolean isInner = op.equals("join");
    if (left instanceof KTable a) {
      var b = (KTable) right;
      if (!node.has("foreignKey")) return isInner ? a.join(b, PAIR) : op.equals("leftJoin") ? a.leftJoin(b, PAIR) : a.outerJoin(b, PAIR);
      var key = function(node.get("foreignKey").asText());
      java.util.function.Function foreign = value -> key.apply(null, value);
      return isInner ? a.join(b, foreign, PAIR, Materialized.with(TEXT, TEXT)) : a.leftJoin(b, foreign, PAIR, Materialized.with(TEXT, TEXT));
    }
    var a = (KStream) left;
    if (right instanceof KTable b) {
      var how = Joined.with(TEXT, TEXT, TEXT);
      if (node.has("graceMs")) how = how.withGracePeriod(msOf(node, "graceMs"));
      return isInner ? a.join(b, PAIR, how) : a.leftJoin(b, PAIR, how);
    }
    if (right instanceof GlobalKTable b) {
      KeyValueMapper key = function(node.get("key").asText())::apply;
      return isInner ? a.join(b, key, PAIR) : a.leftJoin(b, key, PAIR);
    }
    var windows = JoinWindows.ofTimeDifferenceAndGrace(msOf(node, "withinMs"), msOf(node, "graceMs"));
    if (node.has("beforeMs")) windows = windows.before(msOf(node, "beforeMs"));
    if (node.has("afterMs")) windows = windows.after(msOf(node, "afterMs"));
    var how = StreamJoined.with(TEXT, TEXT, TEXT);
    var b = (KStream) right;
    return isInner ? a.join(b, PAIR, windows, how) : op.equals("leftJoin") ? a.leftJoin(b, PAIR, windows, how) : a.outerJoin(b, PAIR, windows, how);
  }
}
