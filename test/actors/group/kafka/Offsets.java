// Commits a group's offsets in four transactions: one committed, one aborted, one that races with a
// plain commit, and one left open.
//   java -cp 'bench/peer/lib/*' test/actors/group/kafka/Offsets.java HOST:PORT

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

public class Offsets {
  static KafkaProducer<String, String> producer;

  static void begin(int partition, long offset) {
    producer.beginTransaction();
    var offsets = Map.of(new TopicPartition("t", partition), new OffsetAndMetadata(offset));
    producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata("readers"));
  }

  public static void main(String[] words) throws Exception {
    var settings = Map.<String, Object>of("bootstrap.servers", words[0], "transactional.id", "x");
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", words[0]))) {
      admin.createTopics(Set.of(new NewTopic("t", 3, (short) 1))).all().get();
      producer.initTransactions();
      begin(0, 10);
      producer.commitTransaction();
      begin(0, 50);
      producer.abortTransaction();
      begin(1, 20);
      var plain = Map.of(new TopicPartition("t", 1), new OffsetAndMetadata(15));
      admin.alterConsumerGroupOffsets("readers", plain).all().get();
      producer.commitTransaction();
      begin(2, 70);
    }
    // Exit without ending the last transaction.
    Runtime.getRuntime().halt(0);
  }
}
