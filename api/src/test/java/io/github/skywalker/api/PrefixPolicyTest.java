package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClientPolicy.Action;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrefixPolicyTest {
  private static final List<String> GROUPS =
      List.of(
          "t-1", "t-1/a", "t-1/shard-0-of-2", "t-10", "t-10/a", "t-1-eu", "t-1.a", "t-1é", "t-2");

  private static List<String> granted(String prefix, List<String> groups) {
    ClientPolicy policy = PrefixPolicy.builder().grantAll("c", prefix).build();
    return groups.stream().filter(group -> policy.allows("c", Action.WRITE, group)).toList();
  }

  @Test
  void aPrefixNeverAdmitsANeighbourWhoseNameOnlyBeginsAlike() {
    assertEquals(List.of("t-1", "t-1/a", "t-1/shard-0-of-2"), granted("t-1", GROUPS));
    for (String prefix : List.of("jos\u00e9", "jose\u0301", "\ud840\udc00", "c++", "a_", "a-")) {
      boolean isOpen = prefix.startsWith("a");
      assertEquals(isOpen, !granted(prefix, List.of(prefix + "x")).isEmpty(), prefix);
    }
  }

  @Test
  void aPrefixThatEndsWithASeparatorAdmitsAllNamesThatBeginWithIt() {
    assertEquals(List.of("t-1/a", "t-1/shard-0-of-2"), granted("t-1/", GROUPS));
    assertEquals(List.of("t-1.a"), granted("t-1.", GROUPS));
    assertEquals(GROUPS, granted("t-", GROUPS));
    assertEquals(GROUPS, granted("", GROUPS));
  }

  @Test
  void aMessageIsAllowedIfAllWritersOfItsSenderMayWriteInItsTarget() {
    ClientPolicy policy =
        PrefixPolicy.builder()
            .grantAll("a", "a")
            .grantAll("b", "b/")
            .grantAll("a", "shared/")
            .grantAll("b", "shared/")
            .grantAll("operator", "")
            .grant("a", "b/", Action.READ)
            .grant("search", "", Action.READ)
            .build();

    assertTrue(policy.allowsMessage("a", "a/2"));
    assertTrue(policy.allowsMessage("a/1", "shared/1"));
    assertTrue(policy.allowsMessage("ab/1", "b/1"), "Only the operator writes in the sender");
    assertFalse(policy.allowsMessage("a", "ab"));
    assertFalse(policy.allowsMessage("a/1", "b/1"));
    assertFalse(policy.allowsMessage("b/1", "internal"));
    assertFalse(policy.allowsMessage("shared/1", "b/1"), "That would be a way from a/1 to b/1");
  }

  @Test
  void furtherMessagesNeedAnExplicitChoice() {
    ClientPolicy own = (client, action, group) -> group.startsWith(client + "/");
    assertTrue(own.allowsMessage("a/1", "a/1"));
    assertFalse(own.allowsMessage("a/1", "b/1"));

    ClientPolicy wider = own.withMessages((sender, target) -> target.equals("b/1"));
    assertTrue(wider.allowsMessage("a/1", "a/1") && wider.allowsMessage("a/1", "b/1"));
    assertFalse(wider.allowsMessage("a/1", "b/2") || wider.allows("a", Action.WRITE, "b/1"));
    assertTrue(wider.allows("a", Action.WRITE, "a/1"));
  }
}
