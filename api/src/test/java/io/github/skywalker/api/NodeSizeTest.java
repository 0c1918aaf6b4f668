package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keeps the list short that a newcomer reads in the Javadoc of {@link Node}. */
final class NodeSizeTest {

  /** Each overload counts, and so does each inherited method. */
  private final List<Method> current = List.of(Node.class.getMethods());

  @Test
  void hasAtMostTwentyMethods() {
    assertTrue(
        current.size() <= 20,
        () ->
            "Add rare calls to LocalReplica or ClusterControl instead. Node has "
                + current.stream().map(Method::getName).sorted().toList());
  }

  @Test
  void theProposalWithACallbackIsOneOfThem() throws NoSuchMethodException {
    assertTrue(
        current.contains(
            Node.class.getMethod("propose", int.class, byte[].class, ProposeCallback.class)));
  }
}
