package io.github.skywalker.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.SelfSigned;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;

/** The properties for TLS, tokens and the founding. */
@Tag("extended")
@Tag("real-time")
class AccessTest {
  @TempDir Path directory;
  private Applications applications;

  @BeforeEach
  void prepare() {
    applications = new Applications(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    applications.close();
  }

  private ApplicationContext startWaitingNode(String... more) {
    List<String> all = new ArrayList<>(applications.ofNode(0, more));
    all.add("skywalker.join=" + applications.addresses.get(0));
    all.add("skywalker.may-found=false");
    all.add("skywalker.coordination.lease=1s");
    return applications.start(all);
  }

  @Test
  void aNodeWithAFolderAndTokensServesAfterItsFounding() throws Exception {
    SelfSigned files = SelfSigned.write(directory.resolve("tls"), "shop", "127.0.0.1");
    String folder = "skywalker.tls.folder=" + files.folder();
    String admin = Applications.freeAddress();
    ApplicationContext node =
        startWaitingNode(
            folder,
            "skywalker.max-clients=1",
            "skywalker.admin.address=" + admin,
            "skywalker.admin.tls=true",
            "skywalker.admin.token-file=" + files.folder().resolve("admin-token"),
            "skywalker.admin.read-token-file=" + files.folder().resolve("read-token"));
    Await.seconds(30)
        .until(
            () -> node.getBean(Node.class).health().toString(),
            health -> health.contains("skywalker.may-found") && health.contains("skywalker init"));

    HttpClient https = files.https();
    assertEquals(200, status(https, request(admin, "/health/live")));
    assertEquals(401, status(https, request(admin, "/metrics")));
    String reader = "Bearer " + SelfSigned.READ_TOKEN;
    assertEquals(200, status(https, request(admin, "/metrics").header("Authorization", reader)));

    node.getBean(Node.class).control().foundCluster().join();
    node.getBean(GroupCreator.class).created().get();
    node.getBean(SharedMap.class).put("key", "value").join();
    ApplicationContext client =
        applications.start(
            List.of(
                folder,
                "skywalker.client=true",
                "skywalker.cluster-name=shop",
                "skywalker.coordination.lease=1s",
                "skywalker.join=" + applications.addresses.get(0)));
    assertEquals("value", client.getBean(SharedMap.class).get("key").join().orElseThrow().value());
  }

  private static HttpRequest.Builder request(String admin, String path) {
    return HttpRequest.newBuilder(URI.create("https://" + admin + path));
  }

  private static int status(HttpClient https, HttpRequest.Builder request) throws Exception {
    return https.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void theChoicesForAnOpenPortReachTheNode() throws Exception {
    Path folder = SelfSigned.write(directory.resolve("tls"), "shop").folder();
    NodeOptions trusting = options(Map.of("trusted-network", "true"));
    assertTrue(trusting.trustedNetwork());
    assertFalse(trusting.mayFound());
    assertTrue(options(Map.of("tls.folder", folder, "tls.allow-plain", "true")).tlsAllowPlain());

    NodeOptions empty =
        options(Map.of("trusted-network", "false", "may-found", "", "tls.folder", ""));
    assertFalse(empty.trustedNetwork() || empty.mayFound() || empty.tls().isPresent());
  }

  /** Returns the options of a node beyond loopback, which is not started. */
  private NodeOptions options(Map<String, ?> properties) throws Exception {
    MapConfigurationPropertySource source = new MapConfigurationPropertySource(properties);
    source.putAll(Map.of("join", "192.0.2.1:1", "address", "192.0.2.1:1"));
    return new Setup(new Binder(source).bindOrCreate("", SkywalkerProperties.class))
        .node(directory, Map.of(), List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "show-details=when-authorized, true",
    "show-details=always, false",
    "group.readiness.showDetails=ALWAYS, false"
  })
  void onlyAnAuthorizedCallerGetsTheReasonsOfAProbe(String property, boolean hasDetails) {
    ApplicationContext node = startWaitingNode("management.endpoint.health." + property);
    Map<String, Object> details =
        node.getBean("skywalkerHealthIndicator", HealthIndicator.class).health().getDetails();
    assertEquals(hasDetails, !details.isEmpty(), details::toString);
  }
}
