package io.github.skywalker.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.coordination.CoordinationOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.yaml.snakeyaml.Yaml;

/** Compares the table of properties in {@code api/docs/spring.md} with the starter. */
class PropertiesPageTest {

  private static final Path PAGE =
      Path.of(System.getProperty("basedir", "."), "../../api/docs/spring.md");

  private static final Pattern NAME = Pattern.compile("`([^`]+)`");

  /** The default of each property on the page, without the marks for code. */
  private final Map<String, String> documented = new TreeMap<>();

  @BeforeEach
  void read() throws IOException {
    String page = Files.readString(PAGE);
    for (String row : page.substring(page.indexOf("\n## Properties")).lines().toList()) {
      if (row.startsWith("| `")) {
        String[] cells = row.split(" *\\| *", -1);
        NAME.matcher(cells[1])
            .results()
            .forEach(name -> documented.put(name.group(1), cells[2].replace("`", "")));
      }
    }
  }

  @Test
  void thePageHasExactlyThePropertiesOfTheStarter() {
    assertEquals(Property.names(), List.copyOf(documented.keySet()));
  }

  @Test
  void theMetadataForIdesDescribesExactlyThePropertiesOfTheStarter() throws IOException {
    String json =
        Files.readString(
            Path.of(
                System.getProperty("basedir", "."),
                "src/main/resources/META-INF/spring-configuration-metadata.json"));
    Map<String, List<Map<String, Object>>> metadata = new Yaml().load(json);
    List<String> names = new ArrayList<>();
    for (Map<String, Object> property : metadata.get("properties")) {
      String name = property.get("name").toString().replaceFirst("^skywalker\\.", "");
      names.add(property.get("type").toString().contains("Map") ? name + ".NAME" : name);
      assertNotNull(property.get("description"), name);
      if (property.containsKey("defaultValue")) {
        assertEquals(documented.get(name), property.get("defaultValue").toString(), name);
      }
    }
    assertEquals(
        Property.names().stream()
            .map(name -> name.replaceFirst("NAME.+", "NAME"))
            .distinct()
            .toList(),
        names);
  }

  @Test
  void theDefaultsOnThePageAreThoseOfANode() throws IOException {
    Map<String, String> required =
        Map.of("skywalker.join", "a:1,b:1,c:1,d:1", "skywalker.address", "192.0.2.1:1");
    SkywalkerProperties properties =
        new Binder(new MapConfigurationPropertySource(required))
            .bindOrCreate("skywalker", SkywalkerProperties.class);
    Setup setup = new Setup(properties);
    NodeOptions node = setup.node(Path.of("unused"), Map.of(), List.of());
    ManagedOptions managed = node.managed().orElseThrow();

    Map.<String, Object>of(
            "client", properties.client(),
            "ephemeral", managed.ephemeral(),
            "trusted-network", node.trustedNetwork(),
            "zone", managed.zone(),
            "may-found", node.mayFound() ? "true" : "only on loopback",
            "max-clients", managed.maxClients(),
            "replicas", "the nodes in join, at most " + setup.replicas(),
            "coordination.lease", CoordinationOptions.DEFAULT.lease().toSeconds() + "s",
            "coordination.group", setup.coordinationGroup(),
            "coordination.tokens-above", properties.coordination().tokensAbove())
        .forEach((name, value) -> assertEquals(value.toString(), documented.get(name), name));
  }
}
