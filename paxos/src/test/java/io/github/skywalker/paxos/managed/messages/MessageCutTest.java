package io.github.skywalker.paxos.managed.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.Recovery;
import io.github.skywalker.proto.WaitingMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The copies of a sender and a target that a backup may combine. */
final class MessageCutTest {
  private static final int SENDER = Catalog.GROUP + 1;
  private static final int TARGET = Catalog.GROUP + 2;
  private static final MessageImage NONE = MessageImage.getDefaultInstance();

  private static CatalogImage.Builder catalog(int next, int... groups) {
    CatalogImage.Builder image = CatalogImage.newBuilder().setNextGroup(next);
    IntStream.of(groups).forEach(id -> image.addGroupsBuilder().setId(id));
    return image;
  }

  private static MessageImage sender(int answered, int sent) {
    MessageImage.Builder image = MessageImage.newBuilder();
    image
        .addSentBuilder()
        .setBound(TARGET)
        .setAnswered(answered)
        .addAllWaiting(Collections.nCopies(sent - answered, WaitingMessage.getDefaultInstance()))
        .addStreamsBuilder()
        .setSender(SENDER)
        .setUpTo(answered);
    return image.build();
  }

  private static MessageImage target(int forgotten, int executed) {
    MessageImage.Builder image = MessageImage.newBuilder();
    image
        .addReceivedBuilder()
        .addAllResults(
            Collections.nCopies(executed - forgotten, MessageResult.getDefaultInstance()))
        .getExecutedBuilder()
        .setSender(SENDER)
        .setUpTo(executed);
    return image.build();
  }

  private static List<Integer> behind(
      CatalogImage.Builder catalog, Map<Integer, MessageImage> copies) {
    return MessageCut.conflicts(catalog.build(), copies).stream()
        .map(MessageCut.Conflict::behind)
        .toList();
  }

  private static List<Integer> behind(MessageImage sender, MessageImage target) {
    return behind(catalog(TARGET + 1, SENDER, TARGET), Map.of(SENDER, sender, TARGET, target));
  }

  @Test
  void messagesAndRepliesMayBeOnTheirWay() {
    assertEquals(List.of(), behind(sender(2, 4), target(1, 3)));
    assertEquals(List.of(), behind(sender(2, 2), target(2, 2)));
    assertEquals(List.of(), behind(sender(0, 2), NONE));
  }

  @Test
  void anAnsweredMessageMustBeExecuted() {
    assertEquals(List.of(TARGET), behind(sender(2, 4), target(1, 1)));
    assertEquals(List.of(TARGET), behind(sender(1, 1), NONE));
  }

  @Test
  void aConflictNamesItsGroups() {
    CatalogImage.Builder catalog = catalog(TARGET + 1, SENDER, TARGET);
    catalog.getGroupsBuilder(0).setName("orders");
    catalog.getGroupsBuilder(1).setName("stock");

    assertEquals(
        "[the copy of group \"stock\" lacks the execution of message 1 of group \"orders\", on"
            + " which the copy of group \"orders\" depends]",
        MessageCut.conflicts(catalog.build(), Map.of(SENDER, sender(1, 1), TARGET, NONE))
            .toString());
  }

  @Test
  void anExecutedMessageMustBeSent() {
    assertEquals(List.of(SENDER), behind(sender(2, 4), target(2, 5)));
    assertEquals(List.of(Catalog.GROUP, SENDER), behind(NONE, target(0, 1)));
  }

  @Test
  void aForgottenResultMustBeAnswered() {
    assertEquals(List.of(SENDER), behind(sender(2, 4), target(3, 4)));
  }

  @Test
  void aPartnerMustBeCopiedOrDeleted() {
    Map<Integer, MessageImage> copies = Map.of(SENDER, sender(1, 1));
    assertEquals(List.of(Catalog.GROUP), behind(catalog(TARGET, SENDER), copies));
    assertEquals(List.of(TARGET), behind(catalog(TARGET + 1, SENDER, TARGET), copies));
    assertEquals(List.of(), behind(catalog(TARGET + 1, SENDER), copies));
  }

  @Test
  void aBindingFollowsTheRecoveryOfItsTarget() {
    int recovered = TARGET + 1;
    CatalogImage.Builder catalog = catalog(recovered + 1, SENDER, recovered);
    Recovery.Builder recovery =
        catalog.getGroupsBuilder(1).addRecoveriesBuilder().setGroup(recovered).setSource(TARGET);
    assertEquals(
        List.of(Catalog.GROUP),
        behind(catalog, Map.of(SENDER, sender(2, 2), recovered, target(1, 2))));
    recovery.setUpTo(9);
    assertEquals(
        List.of(recovered), behind(catalog, Map.of(SENDER, sender(2, 2), recovered, target(1, 1))));
  }
}
