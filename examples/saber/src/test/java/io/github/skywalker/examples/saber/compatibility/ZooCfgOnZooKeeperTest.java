package io.github.skywalker.examples.saber.compatibility;

import io.github.skywalker.examples.saber.testing.ConfiguredServers.Product;
import org.junit.jupiter.api.Tag;

/** Shows that the expectations of the scenarios are the behavior of ZooKeeper. */
@Tag("long")
@Tag("real-time")
class ZooCfgOnZooKeeperTest extends ZooCfgScenarios {

  @Override
  Product product() {
    return Product.ZOOKEEPER;
  }
}
