package io.github.skywalker.paxos.node.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.network.Network;
import io.github.skywalker.proto.Envelope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which addresses in the log are replaced by the present ones. */
final class AddressUpdateTest {

  private static final Member FIRST = new Member(1, "192.0.2.1", 7_001);
  private static final Member SECOND = new Member(2, "192.0.2.2", 7_001);
  private static final Member THIRD = new Member(3, "192.0.2.3", 7_001);
  private static final Membership LOGGED = Membership.founding(List.of(FIRST, SECOND, THIRD));

  private static List<MembershipChange> missing(
      Membership logged, Member self, Member... connected) {
    Map<Integer, Member> present =
        List.of(connected).stream()
            .collect(java.util.stream.Collectors.toMap(Member::nodeId, m -> m));
    Network network =
        new Network() {
          @Override
          public void send(int node, Lane lane, Envelope message) {}

          @Override
          public void know(Member peer) {}

          @Override
          public void forget(int node) {}

          @Override
          public Optional<Member> presentAddress(int node) {
            return Optional.ofNullable(present.get(node));
          }

          @Override
          public void close() {}
        };
    return new AddressUpdate(self, network).missing(logged);
  }

  @Test
  void onlyChangedAddressesOfConnectedMembersAreReplaced() {
    Member moved = new Member(2, "192.0.2.22", 7_002);

    assertEquals(List.of(), missing(LOGGED, FIRST, SECOND));
    assertEquals(List.of(new MembershipChange.Replace(2, moved)), missing(LOGGED, FIRST, moved));
  }

  @Test
  void theOwnAddressIsStoredOnlyIfThereIsNoOtherMember() {
    Member moved = new Member(1, "192.0.2.11", 7_001);
    Membership alone = Membership.founding(List.of(FIRST));

    assertEquals(List.of(), missing(LOGGED, moved));
    assertEquals(List.of(new MembershipChange.Replace(1, moved)), missing(alone, moved));
    assertEquals(List.of(), missing(alone, new Member(1, "0.0.0.0", 7_001)));
  }
}
