package io.github.skywalker.examples.journey.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.paxos.tool.TlsFlags;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.ServiceProcesses;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslVerifyMode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;

/**
 * Connects Jedis, Lettuce, Redisson, ioredis, redis-py, Predis and Sidekiq in Sentinel mode, and
 * Jedis through the HAProxy of the manual. Then kills the server that all of them use.
 *
 * <p>The test prints the failed requests of each client, and its longest time without a success.
 * One cluster has {@code --members}, a password and Sentinel ports, and most clients first ask a
 * server without a majority. The other has {@code --join}, a password, TLS and announced hosts, and
 * runs without Redisson and Predis.
 */
@Timeout(600)
@Tag("real-time")
class SentinelClientsTest {

  private static final String HOST = "127.0.0.1";
  private static final String NAME = "mymaster";
  private static final String PASSWORD = "secret";
  private static final int SENTINEL_OFFSET = 500;

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final List<Counting> counters = new ArrayList<>();
  private final ServiceProcesses processes =
      new ServiceProcesses(node -> directory.resolve("node-" + node + ".log"));

  /** The ports for other nodes, and the client ports. The named server becomes the first one. */
  private final List<Integer> nodePorts = new ArrayList<>();

  private final List<Integer> ports = new ArrayList<>();

  /** The client port of a server without a majority, if there is one. Clients ask it first. */
  private final List<Integer> stranded = new ArrayList<>();

  private @Nullable TlsOptions tls;
  private JedisClientConfig jedisConfig;

  @AfterEach
  void close() throws IOException {
    try (processes) {
      closer.close();
    }
  }

  @Test
  @Tag("long")
  void clientsWithAPasswordSurviveTheDeathOfTheirServer() throws Exception {
    choosePorts();
    TlsOptions nodes =
        new TestAuthority("ours")
            .issue(
                directory.resolve("tls"),
                IntStream.rangeClosed(1, 4)
                    .mapToObj(id -> TlsOptions.nodeUri("shop", id))
                    .toList());
    String flags =
        String.join(" ", TlsFlags.words(nodes))
            + " --tls-nodes-only --sentinel-port-offset "
            + SENTINEL_OFFSET
            + " --id %d --members ";
    for (int id = 1; id <= 3; id++) {
      start(id, (flags + "1=%s,2=%s,3=%s").formatted(id, node(1), node(2), node(3)));
    }
    int port = findPort();
    start(4, (flags + "4=%s:%d,5=%s:%d").formatted(4, HOST, port, HOST, FreePorts.find()));
    stranded.add(port + Addresses.CLIENT_PORT_OFFSET);
    killTheNamedServer();
  }

  @Test
  @Tag("long")
  void clientsWithTlsSurviveTheDeathOfTheirJoinedServer() throws Exception {
    choosePorts();
    tls =
        new TestAuthority("ours")
            .issue(directory.resolve("tls"), List.of("skywalker://journey-managed/node"));
    for (int id = 1; id <= 3; id++) {
      start(
          id,
          "--join %s,%s,%s --address %s --cluster-announce-ip localhost --tls-auth-clients no"
                  .formatted(node(1), node(2), node(3), node(id))
              + " --tls-cert %s --tls-key %s --tls-ca %s"
                  .formatted(tls.certificate(), tls.key(), tls.authority()));
    }
    killTheNamedServer();
  }

  private void choosePorts() throws IOException {
    for (int i = 0; i < 3; i++) {
      nodePorts.add(findPort());
      ports.add(nodePorts.get(i) + Addresses.CLIENT_PORT_OFFSET);
    }
  }

  private static int findPort() {
    return FreePorts.findBase(
        0, Addresses.CLIENT_PORT_OFFSET, Addresses.CLIENT_PORT_OFFSET + SENTINEL_OFFSET);
  }

  private String node(int id) {
    return HOST + ":" + nodePorts.get(id - 1);
  }

  private void start(int id, String flags) throws IOException {
    String line =
        "server %s --requirepass %s --data %s %s"
            .formatted(
                flags,
                PASSWORD,
                directory.resolve("node-" + id),
                ServerLifetime.STOP_AT_END_OF_INPUT);
    ProcessBuilder builder = new ProcessBuilder(LaunchCommand.command(List.of(line.split(" ", 0))));
    builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    processes.start(id, builder);
  }

  private void killTheNamedServer() throws Exception {
    jedisConfig = jedisConfig();
    Integer named = awaitNamedPort();
    ports.remove(/* element */ named);
    ports.add(0, named);
    stranded.forEach(this::awaitStranded);

    JobQueue sidekiq = new JobQueue("ruby", "sidekiq_jobs.rb", 0, variables(0));
    closer.register(sidekiq::close);
    count("ioredis", program("node", "ioredis_counter.js", 0));
    count("redis-py", program("/usr/bin/python3", "redis_counter.py", 0));
    if (tls == null) {
      count("Predis", program("php", "predis_counter.php", SENTINEL_OFFSET));
      count("Redisson", redisson());
    }
    count("Jedis", jedis());
    count("Lettuce", lettuce());
    count("HAProxy", jedisBehindProxy());
    Submitter jobs = new Submitter("Sidekiq", sidekiq, 0, 0);
    closer.register(jobs::close);
    counters.forEach(Counting::awaitProgress);
    jobs.awaitProgress(3);

    int killed = awaitNamedPort(); // A slow machine can have another master by now.
    processes.kill(nodePorts.indexOf(killed - Addresses.CLIENT_PORT_OFFSET) + 1).join();
    for (Counting counter : counters) {
      counter.awaitProgress();
      counter.close();
      counter.check(false);
      System.out.println(counter);
    }
    // Sidekiq itself loses a job whose reply was lost, so only later jobs must be done.
    jobs.awaitProgress(3);
    jobs.awaitProgress(3);
    System.out.println(jobs.toString().replaceFirst("; worker: .*", ""));
  }

  /** Waits until all servers execute commands, know each other, and name the same server. */
  private int awaitNamedPort() {
    Set<List<String>> named =
        Await.slowly(180, "one named server")
            .ignoreExceptions()
            .until(
                () -> ports.stream().map(this::askWhenReady).collect(Collectors.toSet()),
                answers -> answers.size() == 1);
    List<String> address = named.iterator().next();
    assertEquals(tls == null ? HOST : "localhost", address.get(0));
    return Integer.parseInt(address.get(1));
  }

  private void awaitStranded(int port) {
    Await.slowly(180, "the server without a majority")
        .ignoreExceptions()
        .until(() -> {
          try (RawClient client = RawClient.local(port)) {
            client.call("AUTH " + PASSWORD);
            return client.call("SENTINEL CKQUORUM " + NAME).startsWith("-NOQUORUM");
          }
        });
  }

  private List<String> askWhenReady(int port) {
    try (Jedis server = new Jedis(new HostAndPort(HOST, port), jedisConfig)) {
      server.set("ready", "yes");
      assertEquals(2, server.sentinelSentinels(NAME).size());
      return List.copyOf(server.sentinelGetMasterAddrByName(NAME));
    }
  }

  private void count(String name, Callable<Long> increment) {
    Counting counter = new Counting(name, increment);
    closer.register(counter::close);
    counters.add(counter);
  }

  private JedisClientConfig jedisConfig() throws Exception {
    var config = DefaultJedisClientConfig.builder().password(PASSWORD).timeoutMillis(10_000);
    if (tls != null) {
      config.sslOptions(
          redis.clients.jedis.SslOptions.builder()
              .truststore(trustStore(tls), PASSWORD.toCharArray())
              .sslVerifyMode(redis.clients.jedis.SslVerifyMode.CA) // The certificates name no host.
              .build());
    }
    return config.build();
  }

  private File trustStore(TlsOptions files) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    Path file = directory.resolve("trusted");
    try (InputStream pem = Files.newInputStream(files.authority());
        OutputStream out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "ours", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      store.store(out, PASSWORD.toCharArray());
    }
    return file.toFile();
  }

  private Callable<Long> jedis() {
    RedisSentinelClient client =
        RedisSentinelClient.builder()
            .masterName(NAME)
            .sentinels(
                ports.stream().map(port -> new HostAndPort(HOST, port)).collect(Collectors.toSet()))
            .clientConfig(jedisConfig)
            .sentinelClientConfig(jedisConfig)
            .build();
    closer.register(client::close);
    return () -> client.incr("jedis");
  }

  private Callable<Long> lettuce() throws Exception {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(NAME).withPassword(PASSWORD);
    ports.forEach(port -> uri.withSentinel(HOST, port, PASSWORD));
    io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create();
    closer.register(client::close);
    if (tls != null) {
      uri.withSsl(true).withVerifyPeer(SslVerifyMode.CA);
      var ssl = io.lettuce.core.SslOptions.builder().trustManager(tls.authority().toFile()).build();
      client.setOptions(ClientOptions.builder().sslOptions(ssl).build());
    }
    var commands = client.connect(uri.build()).sync();
    return () -> commands.incr("lettuce");
  }

  private Callable<Long> redisson() {
    Config config = new Config().setPassword(PASSWORD).setNettyThreads(2);
    var sentinels = config.useSentinelServers().setMasterName(NAME).setTimeout(10_000);
    sentinelPorts(0).forEach(port -> sentinels.addSentinelAddress("redis://" + HOST + ":" + port));
    RedissonClient client = Redisson.create(config);
    closer.register(client::shutdown);
    RAtomicLong counter = client.getAtomicLong("redisson");
    return () -> {
      counter.incrementAndGet();
      return counter.get(); // From a replica.
    };
  }

  private Stream<Integer> sentinelPorts(int offset) {
    return Stream.concat(stranded.stream(), ports.stream()).map(port -> port + offset);
  }

  private Map<String, String> variables(int offset) {
    Map<String, String> variables = new HashMap<>(Map.of("PASSWORD", PASSWORD));
    variables.put(
        "SENTINELS", sentinelPorts(offset).map(String::valueOf).collect(Collectors.joining(",")));
    if (tls != null) {
      variables.put("AUTHORITY", tls.authority().toString());
    }
    return variables;
  }

  /** Starts a program that increments a counter for each line of input, and prints the result. */
  private Callable<Long> program(String interpreter, String file, int offset) throws Exception {
    Process process = Programs.start(variables(offset), interpreter, file);
    closer.register(() -> process.destroyForcibly().onExit().join());
    return () -> {
      process.getOutputStream().write("\n".getBytes(UTF_8));
      process.getOutputStream().flush();
      return Long.parseLong(process.inputReader().readLine());
    };
  }

  /** Starts HAProxy with the configuration in the manual, and the addresses of this test. */
  private Callable<Long> jedisBehindProxy() throws Exception {
    List<String> blocks =
        Pattern.compile("(?s)```haproxy\n(.*?)```")
            .matcher(Files.readString(Path.of("docs/failover.md")))
            .results()
            .map(found -> found.group(1))
            .toList();
    int port = FreePorts.find();
    String text = replace(blocks.get(0), "bind :6379", "bind " + HOST + ":" + port);
    for (int i = 0; i < 3; i++) {
      text = replace(text, "10.0.0." + (i + 1) + ":8001", HOST + ":" + ports.get(i));
    }
    if (tls != null) {
      String line = replace(blocks.get(1), "/etc/journey/ca.pem", tls.authority().toString());
      text = replace(text, "    server one", line + "    server one");
    }
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), text);
    assertEquals(
        "",
        Programs.run("/usr/sbin/haproxy -c -f " + file).replace("Configuration file is valid", ""));
    processes.start(9, new ProcessBuilder("/usr/sbin/haproxy", "-db", "-f", file.toString()));
    RedisClient client =
        RedisClient.builder().hostAndPort(HOST, port).clientConfig(jedisConfig).build();
    closer.register(client::close);
    return () -> client.incr("haproxy");
  }

  private static String replace(String text, String part, String replacement) {
    assertTrue(text.contains(part), part);
    return text.replace(part, replacement);
  }
}
