package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the resolution of host names and addresses. */
final class ResolverTest {

  private static InetSocketAddress resolve(String address) {
    List<InetSocketAddress> found = new ArrayList<>();
    try (Resolver resolver = new Resolver("resolver under test")) {
      resolver.resolve(address, 7_000, 0, Runnable::run, found::add);
    }
    assertEquals(1, found.size(), "A numeric address is resolved at once");
    return found.get(0);
  }

  @Test
  void aLinkLocalAddressKeepsItsScope() {
    assertEquals(1, ((Inet6Address) resolve("fe80::1%1").getAddress()).getScopeId());
  }

  @Test
  void anAddressWithTheScopeOfAMissingInterfaceIsUnresolved() {
    assertTrue(resolve("fe80::1%missing").isUnresolved());
  }
}
