// Checks whether real Kafka would start with given settings, by building `KafkaConfig` and the
// topic defaults as its broker does. Each input line has `key=value` pairs separated by U+0001,
// applied on top of a typical broker's settings. Prints `ok` or the error message for each line.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import kafka.server.KafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

public final class Starts {
    private static final Map<String, String> USUAL = Map.of(
        "process.roles", "broker,controller",
        "node.id", "1",
        "listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
        "controller.listener.names", "CONTROLLER",
        "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
        "log.dirs", "/data");

    public static void main(String[] arguments) throws Exception {
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Map<String, String> settings = new HashMap<>(USUAL);
            for (String pair : line.split("\u0001")) {
                int equals = pair.indexOf('=');
                settings.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
            out.println(verdict(settings).replaceAll("\\s+", " "));
        }
        out.flush();
    }

    private static String verdict(Map<String, String> settings) {
        try {
            KafkaConfig config = new KafkaConfig(settings, false);
            Map<String, Object> topics = config.extractLogConfigMap();
            boolean tiered = config.remoteLogManagerConfig().isRemoteStorageSystemEnabled();
            LogConfig.validateBrokerLogConfigValues(topics, tiered);
            new LogConfig(topics);
            return "ok";
        } catch (Exception refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }
}
