// Builds the chains of chains.ts with Kafka Streams. Reads one chain per line, and prints the names
// of its operators, stores and internal topics.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.state.Stores;

@SuppressWarnings({"unchecked", "rawtypes"})
class Names {
  static final Duration MS = Duration.ofMillis(1);
  static final Predicate ALWAYS = (key, value) -> true;
  static final KeyValueMapper PAIR = KeyValue::pair, KEY = (key, value) -> key;
  static final ValueMapper SAME = value -> value;
  static final ValueJoiner JOIN = (left, right) -> left;
  static final Reducer REDUCE = (all, next) -> all;
  static final Initializer EMPTY = () -> "";
  static final Aggregator ADD = (key, value, all) -> all;
  static final Merger MERGE = (key, one, other) -> one;
  static final Function FOREIGN = value -> value;
  static final TimeWindows TUMBLING = TimeWindows.ofSizeWithNoGrace(MS);
  static final SlidingWindows SLIDING = SlidingWindows.ofTimeDifferenceWithNoGrace(MS);
  static final SessionWindows SESSIONS = SessionWindows.ofInactivityGapWithNoGrace(MS);

  public static void main(String[] args) throws Exception {
    var json = new ObjectMapper();
    var in = new BufferedReader(new InputStreamReader(System.in));
    for (String line = in.readLine(); line != null; line = in.readLine())
      System.out.println(json.writeValueAsString(new Names().namesOf(json.readTree(line))));
  }

  final StreamsBuilder builder = new StreamsBuilder();
  String name;
  Named named;
  /** If null, the step calls the overload without it. */
  Materialized kept;

  Map<String, Object> namesOf(JsonNode chain) throws Exception {
    KStream stream = builder.stream("in");
    for (var step : chain.get("steps")) stream = next(stream, step);
    stream.map(PAIR).groupByKey().count();
    var config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "app");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
    config.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, chain.get("isOptimized").asBoolean() ? "all" : "none");
    // No public method lists the internal topics.
    var field = Topology.class.getDeclaredField("internalTopologyBuilder");
    field.setAccessible(true);
    var internal = (InternalTopologyBuilder) field.get(builder.build(config));
    internal.rewriteTopology(new StreamsConfig(config)).buildTopology();
    var names = new TreeSet<>(internal.allStateStoreNames());
    internal.nodeGroups().values().forEach(names::addAll);
    var topics = new TreeSet<String>();
    for (var info : internal.subtopologyToTopicsInfo().values()) {
      topics.addAll(info.repartitionSourceTopics.keySet());
      topics.addAll(info.changelogTopics());
    }
    var own = topics.stream().filter(topic -> topic.startsWith("app-")).map(topic -> topic.substring(4)).toList();
    return Map.of("names", names, "topics", own);
  }

  KStream next(KStream in, JsonNode step) {
    name = step.has("name") ? step.get("name").asText() : null;
    // Java's overloads without a name pass an empty one.
    named = org.apache.kafka.streams.kstream.internals.NamedInternal.with(name);
    String op = step.get("op").asText(), store = step.has("store") ? step.get("store").asText() : null;
    kept = store != null ? Materialized.as(store) : step.has("isMaterialized") ? Materialized.with(null, null) : null;
    var windows = JoinWindows.ofTimeDifferenceWithNoGrace(MS);
    var joined = StreamJoined.with(null, null, null).withName(name).withStoreName(store);
    return switch (op) {
      case "filter" -> in.filter(ALWAYS, named);
      case "filterNot" -> in.filterNot(ALWAYS, named);
      case "map" -> in.map(PAIR, named);
      case "mapValues" -> in.mapValues(SAME, named);
      case "selectKey" -> in.selectKey(KEY, named);
      case "flatMap" -> in.flatMap((key, value) -> List.of(), named);
      case "flatMapValues" -> in.flatMapValues(SAME, named);
      case "peek" -> in.peek((key, value) -> {}, named);
      case "forEach" -> { in.foreach((key, value) -> {}, named); yield in; }
      case "to" -> { in.to("out", Produced.as(name)); yield in; }
      case "split" -> {
        Map<String, KStream> all = in.split(named).branch(ALWAYS, Branched.as("a")).branch(ALWAYS, Branched.as("b")).noDefaultBranch();
        yield all.get(new TreeSet<>(all.keySet()).first());
      }
      case "merge" -> in.merge(builder.stream("more"), named);
      case "source" -> in.merge(builder.stream("more", Consumed.as(name)));
      case "process" -> {
        ProcessorSupplier supplier = () -> new ContextualProcessor() { public void process(org.apache.kafka.streams.processor.api.Record record) {} };
        yield name == null ? in.process(supplier) : in.process(supplier, named);
      }
      case "processValues" -> {
        FixedKeyProcessorSupplier supplier = () -> new ContextualFixedKeyProcessor() { public void process(FixedKeyRecord record) {} };
        yield name == null ? in.processValues(supplier) : in.processValues(supplier, named);
      }
      case "repartition" -> in.repartition(Repartitioned.as(name));
      case "groupByKey" -> in.groupByKey(Grouped.as(name)).reduce(REDUCE).toStream();
      case "groupBy" -> in.groupBy(KEY, Grouped.as(name)).reduce(REDUCE).toStream();
      case "groupByTwice" -> {
        var group = in.groupBy(KEY, Grouped.as(name));
        group.count();
        yield group.reduce(REDUCE).toStream();
      }
      case "toStream" -> in.toTable().toStream(named);
      case "suppress" -> in.toTable().suppress(Suppressed.untilTimeLimit(MS, Suppressed.BufferConfig.unbounded()).withName(name)).toStream();
      case "tableGroupBy" -> in.toTable().groupBy(PAIR, Grouped.as(name)).reduce(REDUCE, REDUCE).toStream();
      case "joinTable" -> in.join(builder.table("rows"), JOIN, Joined.as(name));
      case "leftJoinTable" -> in.leftJoin(builder.table("rows"), JOIN, Joined.as(name));
      case "joinTableWithGrace" -> in.join(history(), JOIN, Joined.as(name).withGracePeriod(MS));
      case "leftJoinTableWithGrace" -> in.leftJoin(history(), JOIN, Joined.as(name).withGracePeriod(MS));
      case "joinGlobalTable" -> in.join(builder.globalTable("rows"), KEY, JOIN, named);
      case "leftJoinGlobalTable" -> in.leftJoin(builder.globalTable("rows"), KEY, JOIN, named);
      case "globalTable" -> in.join(store == null ? builder.globalTable("rows", Consumed.as(name)) : builder.globalTable("rows", Consumed.as(name), kept), KEY, JOIN);
      case "join" -> in.join(builder.stream("more").selectKey(KEY), JOIN, windows, joined);
      case "leftJoin" -> in.leftJoin(builder.stream("more").selectKey(KEY), JOIN, windows, joined);
      case "outerJoin" -> in.outerJoin(builder.stream("more").selectKey(KEY), JOIN, windows, joined);
      default -> table(op, in).toStream();
    };
  }

  KTable history() {
    return builder.table("rows", Materialized.as(Stores.persistentVersionedKeyValueStore("past", Duration.ofMillis(10))));
  }

  CogroupedKStream cogroup(KStream in) {
    return in.groupByKey().cogroup(ADD).cogroup(builder.stream("more").groupByKey(), ADD);
  }

  KTable table(String op, KStream in) {
    // Overloads of these operators without `Materialized` pass an empty one.
    Materialized any = kept == null ? Materialized.with(null, null) : kept;
    return switch (op) {
      case "count" -> kept == null ? in.groupByKey().count(named) : in.groupByKey().count(named, kept);
      case "reduce" -> in.groupByKey().reduce(REDUCE, named, any);
      case "aggregate" -> in.groupByKey().aggregate(EMPTY, ADD, named, any);
      case "cogroup" -> cogroup(in).aggregate(EMPTY, named, any);
      case "sessionCount" -> kept == null ? in.groupByKey().windowedBy(SESSIONS).count(named) : in.groupByKey().windowedBy(SESSIONS).count(named, kept);
      case "sessionReduce" -> in.groupByKey().windowedBy(SESSIONS).reduce(REDUCE, named, any);
      case "sessionAggregate" -> in.groupByKey().windowedBy(SESSIONS).aggregate(EMPTY, ADD, MERGE, named, any);
      case "sessionCogroup" -> cogroup(in).windowedBy(SESSIONS).aggregate(EMPTY, MERGE, named, any);
      case "tumblingCount", "slidingCount" -> kept == null ? cut(op, in).count(named) : cut(op, in).count(named, kept);
      case "tumblingReduce", "slidingReduce" -> cut(op, in).reduce(REDUCE, named, any);
      case "tumblingAggregate", "slidingAggregate" -> cut(op, in).aggregate(EMPTY, ADD, named, any);
      case "tumblingCogroup" -> cogroup(in).windowedBy(TUMBLING).aggregate(EMPTY, named, any);
      case "slidingCogroup" -> cogroup(in).windowedBy(SLIDING).aggregate(EMPTY, named, any);
      case "toTable" -> in.toTable(named, any).join(builder.table("rows"), JOIN);
      case "table" -> in.toTable().join(builder.table("rows", Consumed.as(name), any), JOIN);
      case "tableCount" -> kept == null ? in.toTable().groupBy(PAIR).count(named) : in.toTable().groupBy(PAIR).count(named, kept);
      case "tableReduce" -> in.toTable().groupBy(PAIR).reduce(REDUCE, REDUCE, named, any);
      case "tableAggregate" -> in.toTable().groupBy(PAIR).aggregate(EMPTY, ADD, ADD, named, any);
      default -> derived(op, in.toTable()).join(builder.table("last"), JOIN);
    };
  }

  static TimeWindowedKStream cut(String op, KStream in) {
    return op.startsWith("sliding") ? in.groupByKey().windowedBy(SLIDING) : in.groupByKey().windowedBy(TUMBLING);
  }

  KTable derived(String op, KTable in) {
    ValueTransformerWithKeySupplier transformer = () -> new ValueTransformerWithKey() {
      public void init(org.apache.kafka.streams.processor.ProcessorContext context) {}
      public Object transform(Object key, Object value) { return value; }
      public void close() {}
    };
    boolean isPlain = kept == null;
    return switch (op) {
      case "tableFilter" -> isPlain ? in.filter(ALWAYS, named) : in.filter(ALWAYS, named, kept);
      case "tableFilterNot" -> isPlain ? in.filterNot(ALWAYS, named) : in.filterNot(ALWAYS, named, kept);
      case "tableMapValues" -> isPlain ? in.mapValues(SAME, named) : in.mapValues(SAME, named, kept);
      case "tableTransformValues" -> isPlain ? in.transformValues(transformer, named) : in.transformValues(transformer, kept, named);
      case "tableJoin" -> isPlain ? in.join(builder.table("rows"), JOIN, named) : in.join(builder.table("rows"), JOIN, named, kept);
      case "tableLeftJoin" -> isPlain ? in.leftJoin(builder.table("rows"), JOIN, named) : in.leftJoin(builder.table("rows"), JOIN, named, kept);
      case "tableOuterJoin" -> isPlain ? in.outerJoin(builder.table("rows"), JOIN, named) : in.outerJoin(builder.table("rows"), JOIN, named, kept);
      case "foreignKeyJoin" -> isPlain ? in.join(builder.table("rows"), FOREIGN, JOIN, TableJoined.as(name)) : in.join(builder.table("rows"), FOREIGN, JOIN, TableJoined.as(name), kept);
      case "foreignKeyLeftJoin" -> isPlain ? in.leftJoin(builder.table("rows"), FOREIGN, JOIN, TableJoined.as(name)) : in.leftJoin(builder.table("rows"), FOREIGN, JOIN, TableJoined.as(name), kept);
      default -> throw new IllegalArgumentException(op);
    };
  }
}
