package io.github.skywalker.examples.saber.compatibility;

import io.github.skywalker.examples.saber.testing.ConfiguredServers.Product;
import org.junit.jupiter.api.Tag;

/** Runs the files on saber. */
@Tag("extended")
class ZooCfgOnSaberTest extends ZooCfgScenarios {

  @Override
  Product product() {
    return Product.SABER;
  }
}
