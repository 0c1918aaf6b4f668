package io.github.skywalker.examples.saber.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster.Fault;
import io.github.skywalker.util.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/**
 * Runs two brokers of Apache Kafka in ZooKeeper mode on three processes of saber.
 *
 * <p>The brokers create topics and elect a controller while the master is killed, its volume is
 * emptied, and a second server is killed.
 */
@Tag("extended")
@Tag("real-time")
class KafkaTest {

  static final List<String> JAVA_OPTIONS =
      List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
  private static final int RECORDS = 50;

  @TempDir Path directory;

  private final List<Integer> ports = List.of(FreePorts.find(), FreePorts.find());
  private final Map<String, Object> client =
      Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1));
  private final List<KafkaServer> brokers = new ArrayList<>();

  @Test
  void kafkaKeepsItsTopicsAndElectsAControllerAfterAKilledMasterAndAnEmptiedVolume()
      throws Exception {
    try (ProcessCluster saber = ProcessCluster.saber(directory, 3, JAVA_OPTIONS, "")) {
      try {
        startBroker(0, saber);
        startBroker(1, saber);
        createAndFill("first", 2);
        List<Long> sessions = sessions();

        int killed = saber.master();
        saber.begin(Fault.KILL, killed);
        createAndFill("after-the-kill", 2);

        MoreFiles.deleteRecursively(
            saber.home(killed).resolve("saber"), RecursiveDeleteOption.ALLOW_INSECURE);
        saber.end(Fault.KILL, killed);
        assertEquals("imok", saber.ask(killed, "ruok"));

        // From here on, each write needs the vote of the server that was emptied.
        saber.begin(Fault.KILL, saber.after(killed));
        createAndFill("after-the-loss", 2);
        assertEquals(sessions, sessions());

        KafkaServer controller = brokers.get(isController(0) ? 0 : 1);
        stop(controller);
        Await.until("the other broker is the controller", () -> isController(0));
        createAndFill("with-one-broker", 1);
        for (String topic :
            List.of("first", "after-the-kill", "after-the-loss", "with-one-broker")) {
          assertEquals(values(topic), read(topic));
        }
      } finally {
        List.copyOf(brokers).forEach(this::stop);
      }
    }
  }

  private void startBroker(int id, ProcessCluster saber) {
    KafkaServer broker = newBroker(id, ports.get(id), saber, directory);
    brokers.add(broker);
    broker.startup();
  }

  static KafkaServer newBroker(int id, int port, ProcessCluster saber, Path directory) {
    Properties settings = new Properties();
    settings.put("broker.id", Integer.toString(id));
    settings.put("zookeeper.connect", saber.connectString() + "/kafka");
    settings.put("zookeeper.session.timeout.ms", "40000");
    settings.put("listeners", "PLAINTEXT://127.0.0.1:" + port);
    settings.put("log.dirs", directory.resolve("broker-" + id).toString());
    settings.put("log.cleaner.enable", "false");
    settings.put("auto.create.topics.enable", "false");
    return new KafkaServer(KafkaConfig.fromProps(settings), Time.SYSTEM, Option.empty(), false);
  }

  private void stop(KafkaServer broker) {
    brokers.remove(broker);
    broker.shutdown();
    broker.awaitShutdown();
  }

  private boolean isController(int index) {
    return brokers.get(index).kafkaController().isActive();
  }

  private List<Long> sessions() {
    return brokers.stream()
        .map(broker -> broker.zkClient().currentZooKeeper().getSessionId())
        .toList();
  }

  private static List<String> values(String topic) {
    return IntStream.range(0, RECORDS).mapToObj(number -> topic + " " + number).toList();
  }

  private void createAndFill(String topic, int replicas) throws Exception {
    try (Admin admin = Admin.create(client);
        var producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      Await.until(
          "the brokers know each other",
          () -> admin.describeCluster().nodes().get().size() == replicas);
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas))).all().get();
      for (String value : values(topic)) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
  }

  private List<String> read(String topic) throws Exception {
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      consumer.seekToBeginning(consumer.assignment());
      Await.until(
          "all records of " + topic + " have arrived",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= RECORDS;
          });
    }
    return values;
  }
}
