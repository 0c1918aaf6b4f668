package io.github.skywalker.paxos.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.proto.ResultRow;
import io.github.skywalker.util.ExceptionText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Only the sentences from a node of 0.6.0 are searched for numbers and exceptions. */
final class OldTextsTest {
  private static final int OLD = 1;
  private static final int NEW = 2;

  private static final String RELEASED = "group 1000001: [[\tjava.lang.Error: group 1000001]]";
  private static final String PRESENT =
      "group \"orders\": " + ExceptionText.quote(new Error("group 1000001"));

  private static Envelope receive(int node, Envelope message) {
    MessageRouter router =
        new MessageRouter(NodeObserver.NONE, new OldTexts(id -> id == OLD, group -> "orders"));
    List<Envelope> received = new ArrayList<>();
    router.handle((from, boot, each) -> received.add(each), message.getMessageCase());
    router.received(node, 1, message);
    return received.get(0);
  }

  private static Envelope envelope(Consumer<Envelope.Builder> content) {
    Envelope.Builder message = Envelope.newBuilder();
    content.accept(message);
    return message.build();
  }

  private static List<Envelope> messagesWith(String text) {
    ControlAnswer.Builder answer = ControlAnswer.newBuilder().setId(7).setDetail(text);
    answer.addObstaclesBuilder().addGroups(1_000_001).setReason(text);
    answer.getNodeBuilder().addWarnings(text).addProblemsBuilder().setText(text);
    answer.getNodeBuilder().addShownBuilder().setProblem(text);
    ResultRow.Builder row = answer.addRowsBuilder();
    row.addFieldsBuilder().setName("detail").setText(text);
    row.addFieldsBuilder().setName("problem").addList(text);
    row.addFieldsBuilder().setName("consumer").setText("group 1000001");
    return List.of(
        envelope(it -> it.setControlAnswer(answer)),
        envelope(it -> it.getUpgradeAnswerBuilder().setRefusal(text)),
        envelope(it -> it.getChangeRefusedBuilder().setDetail(text)),
        envelope(
            it -> it.getMachinesToldBuilder().setState(MachinesTold.State.HALTED).setDetail(text)),
        envelope(it -> it.getRepliesBuilder().addRepliesBuilder().setDetail(text)));
  }

  @Test
  void theSentencesOfAnOldNodeGetLabelsAndQuotations() {
    assertEquals(
        messagesWith(PRESENT),
        messagesWith(RELEASED).stream().map(each -> receive(OLD, each)).toList());
  }

  @Test
  void theMessagesOfAPresentNodeStayAsTheyAre() {
    messagesWith(RELEASED).forEach(each -> assertSame(each, receive(NEW, each)));
  }

  @Test
  void theExceptionOfAFailedMachineStaysAsItIs() {
    Envelope told =
        envelope(
            it ->
                it.getMachinesToldBuilder()
                    .setState(MachinesTold.State.FAILED)
                    .setDetail("java.lang.Error: group 1000001"));

    assertEquals(told, receive(OLD, told));
  }
}
