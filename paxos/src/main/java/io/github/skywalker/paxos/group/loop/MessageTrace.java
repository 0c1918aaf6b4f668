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
    if (message instanceof Message.Prepare prepare) {
      return String.format(
          "prepare (phase 1a) request with number %s, for all instances from %s",
          prepare.ballot(), prepare.first());
    }
    if (message instanceof Message.Promise promise) {
      return String.format(
          "promise (phase 1b) not to accept proposals numbered less than %s; accepted so far: %s",
          promise.ballot(), describeReports(promise.reports()));
    }
    if (message instanceof Message.Reject reject) {
      return String.format(
          "reject number %s, because of a promise for the higher number %s",
          reject.ballot(), reject.promised());
    }
    if (message instanceof Message.Accept accept) {
      return String.format(
          "accept (phase 2a) request for instance %s: proposal numbered %s with value [%s]; chosen"
              + " up to instance %s",
          accept.instance(), accept.ballot(), accept.value(), accept.upTo());
    }
    if (message instanceof Message.Accepted accepted) {
      return String.format(
          "accepted (phase 2b) in instance %s: proposal numbered %s",
          accepted.instance(), accepted.ballot());
    }
    if (message instanceof Message.Chosen chosen) {
      return String.format(
          "chosen up to instance %s: a majority has accepted the proposals numbered %s",
          chosen.upTo(), chosen.ballot());
    }
    if (message instanceof Message.Learn learn) {
      return "request to learn the chosen values from instance " + learn.from();
    }
    if (message instanceof Message.Learned learned && !learned.values().isEmpty()) {
      return String.format(
          "chosen values of instances %s to %s",
          learned.first(), learned.first() + learned.values().size() - 1);
    }
    return null;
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
