package io.github.skywalker.paxos.group.loop;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the messages that decide instances, in the words of <i>Paxos Made Simple</i>. It never logs
 * the proposed bytes.
 *
 * <p>Thread: group loop.
 */
record MessageTrace(int group, int node) {

  private static final Logger log = LoggerFactory.getLogger("io.github.skywalker.messages");

  /** Returns the trace for a group that opens; null unless the logger has the level TRACE. */
  static @Nullable MessageTrace ifEnabled(int group, int node) {
    return log.isTraceEnabled() ? new MessageTrace(group, node) : null;
  }

  /** Logs the message that caused a step, and the values that the step found to be chosen. */
  void stepped(Event event, Ready ready) {
    if (event instanceof Event.Received received) {
      print("<-", received.from(), received.message());
    }
    for (Outcome outcome : ready.outcomes) {
      if (outcome instanceof Outcome.Decided decided) {
        log.trace(
            "Group {}: node {} learns that instance {} has the chosen value [{}]",
            group,
            node,
            decided.instance(),
            decided.value());
      }
    }
  }

  void sent(List<Ready.Send> sends) {
    sends.forEach(send -> print("->", send.to(), send.message()));
  }

  private void print(String arrow, int peer, Message message) {
    String text = describe(message);
    if (text != null) {
      log.trace("Group {}: node {} {} node {}: {}", group, node, arrow, peer, text);
    }
  }

  /** Returns null for the messages that the paper does not have, such as those for leases. */
  private static @Nullable String describe(Message message) {
    return switch (message) {
      case Message.Prepare it ->
          "prepare (phase 1a) request with number %s, for all instances from %s"
              .formatted(it.ballot(), it.first());
      case Message.Promise it ->
          "promise (phase 1b) not to accept proposals numbered less than %s; accepted so far: %s"
              .formatted(it.ballot(), describeReports(it.reports()));
      case Message.Reject it ->
          "reject number %s, because of a promise for the higher number %s"
              .formatted(it.ballot(), it.promised());
      case Message.Accept it ->
          String.format(
              "accept (phase 2a) request for instance %s: proposal numbered %s with value [%s];"
                  + " chosen up to instance %s",
              it.instance(), it.ballot(), it.value(), it.upTo());
      case Message.Accepted it ->
          "accepted (phase 2b) in instance %s: proposal numbered %s"
              .formatted(it.instance(), it.ballot());
      case Message.Chosen it ->
          "chosen up to instance %s: a majority has accepted the proposals numbered %s"
              .formatted(it.upTo(), it.ballot());
      case Message.Learn it -> "request to learn the chosen values from instance " + it.from();
      case Message.Learned it when !it.values().isEmpty() ->
          "chosen values of instances %s to %s"
              .formatted(it.first(), it.first() + it.values().size() - 1);
      default -> null;
    };
  }

  private static String describeReports(List<Message.Report> reports) {
    return reports.isEmpty()
        ? "none"
        : reports.stream().map(MessageTrace::describeReport).collect(Collectors.joining(", "));
  }

  private static String describeReport(Message.Report report) {
    Ballot accepted = report.accepted();
    return String.format(
        "value [%s] in instance %s (%s)",
        report.value(), report.instance(), accepted == null ? "chosen" : "numbered " + accepted);
  }
}
