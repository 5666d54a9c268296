// Tests the Java client's transactions: commit, abort, fencing and group offsets. Run it as a
// source file:
//   java -cp 'bench/peer/lib/*' test/foreign/java/Transactions.java HOST:PORT NAME
// Prints a line for each step that passes, and throws at the first failure.

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Transactions {
  static String bootstrap;
  static String topic;

  static KafkaProducer<String, String> producer(String id) {
    var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", id);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static List<String> committed() {
    var settings = Map.<String, Object>of(
        "bootstrap.servers", bootstrap, "isolation.level", "read_committed",
        "auto.offset.reset", "earliest");
    var deserializer = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, deserializer, deserializer)) {
      var partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      var end = consumer.endOffsets(List.of(partition)).get(partition);
      var values = new ArrayList<String>();
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofMillis(200))) values.add(record.value());
      }
      return values;
    }
  }

  static void write(KafkaProducer<String, String> producer, String value) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, value));
    producer.commitTransaction();
  }

  static void must(boolean isSo, Object told) {
    if (!isSo) throw new AssertionError(String.valueOf(told));
  }

  public static void main(String[] words) throws Exception {
    bootstrap = words[0];
    topic = words[1];
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
      admin.createTopics(Set.of(new NewTopic(topic, 1, (short) 1))).all().get();
      var older = producer(topic);
      write(older, "a");
      older.beginTransaction();
      older.send(new ProducerRecord<>(topic, "aborted")).get();
      older.abortTransaction();
      write(older, "b");
      must(committed().equals(List.of("a", "b")), committed());
      System.out.println("committed and aborted");

      older.beginTransaction();
      older.send(new ProducerRecord<>(topic, "zombie")).get();
      var newer = producer(topic);
      write(newer, "c");
      try {
        older.send(new ProducerRecord<>(topic, "zombie")).get();
        older.commitTransaction();
        must(false, "a fenced producer was able to commit");
      } catch (ProducerFencedException | InvalidProducerEpochException fenced) {
        System.out.println("fenced");
      } catch (ExecutionException failed) {
        var cause = failed.getCause();
        must(cause instanceof ProducerFencedException
            || cause instanceof InvalidProducerEpochException, cause);
        System.out.println("fenced");
      }
      must(committed().equals(List.of("a", "b", "c")), committed());

      var partition = new TopicPartition(topic, 0);
      for (int offset : new int[] {5, 9}) {
        newer.beginTransaction();
        var offsets = Map.of(partition, new OffsetAndMetadata(offset));
        newer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(topic));
        if (offset == 5) newer.commitTransaction();
        else newer.abortTransaction();
      }
      var fetched = admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get();
      must(fetched.get(partition).offset() == 5, fetched);
      System.out.println("offsets");
      older.close(Duration.ZERO);
      newer.close();
    }
  }
}
