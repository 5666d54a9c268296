// Three transactional producers and a plain one take turns writing to one partition. Some
// transactions commit, some abort, and one stays open. Then prints the offset and value of each
// record that a read_committed consumer gets.
// Arguments: bootstrap server, seed, steps. Without the last two, it only reads.

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Transactions {
  static final String TOPIC = "log";
  /** Segment length in record time. */
  static final int SEGMENT_MS = 40;

  static KafkaProducer<String, String> producer(String server, String id) {
    var text = new StringSerializer();
    var settings = new java.util.HashMap<String, Object>(Map.of("bootstrap.servers", server, "linger.ms", 0));
    if (id != null) settings.putAll(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
    var made = new KafkaProducer<>(settings, text, text);
    if (id != null) made.initTransactions();
    return made;
  }

  public static void main(String[] words) throws Exception {
    if (words.length > 1) write(words[0], new Random(Long.parseLong(words[1])), Integer.parseInt(words[2]));
    read(words[0]);
    System.out.flush();
    // Skip the clean shutdown, which would abort the last transaction.
    Runtime.getRuntime().halt(0);
  }

  static void write(String server, Random random, int steps) throws Exception {
    try (var admin = Admin.create(Map.of("bootstrap.servers", server))) {
      var settings = Map.of("segment.ms", "" + SEGMENT_MS, "segment.jitter.ms", "0");
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(settings))).all().get();
    }
    var producers = IntStream.range(0, 4).mapToObj((i) -> producer(server, i == 0 ? null : "t" + i)).toList();
    var isOpen = new boolean[producers.size()];
    for (var step = 0; step < steps; step++) {
      var who = random.nextInt(producers.size());
      var one = producers.get(who);
      if (who > 0 && !isOpen[who]) one.beginTransaction();
      isOpen[who] = who > 0;
      var records = 1 + random.nextInt(3);
      for (var i = 0; i < records; i++) one.send(new ProducerRecord<>(TOPIC, 0, "k" + random.nextInt(9), who + "/" + step + "/" + i));
      one.flush();
      if (who > 0 && random.nextInt(3) == 0) {
        if (random.nextBoolean()) one.commitTransaction();
        else one.abortTransaction();
        isOpen[who] = false;
      }
      if (random.nextInt(6) == 0) Thread.sleep(SEGMENT_MS + 10);
    }
    for (var who = 1; who < producers.size(); who++) {
      // Leave the last transaction open, with records after it.
      if (!isOpen[who]) producers.get(who).beginTransaction();
      producers.get(who).send(new ProducerRecord<>(TOPIC, 0, "k", who + "/last"));
      producers.get(who).flush();
    }
    producers.get(1).commitTransaction();
    producers.get(2).abortTransaction();
    producers.get(0).send(new ProducerRecord<>(TOPIC, 0, "k", "behind"));
    producers.get(0).flush();
  }

  static void read(String server) {
    var settings = Map.<String, Object>of("bootstrap.servers", server, "isolation.level", "read_committed");
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      var partition = new TopicPartition(TOPIC, 0);
      consumer.assign(Set.of(partition));
      consumer.seekToBeginning(Set.of(partition));
      var end = consumer.endOffsets(Set.of(partition)).get(partition);
      System.out.println("end " + end);
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println(record.offset() + " " + record.value());
        }
      }
    }
  }
}
