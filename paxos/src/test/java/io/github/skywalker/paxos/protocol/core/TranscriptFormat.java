package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Formats messages, writes and outcomes for transcripts. */
final class TranscriptFormat {

  private static final long MS = 1_000_000;

  private TranscriptFormat() {}

  static String of(Message message) {
    String said = fieldsOf(message);
    String kind = message.getClass().getSimpleName();
    return said.isEmpty() ? kind : kind + " " + said;
  }

  private static String fieldsOf(Message any) {
    return switch (any) {
      case Message.Canvass it -> it.ballot() + " from " + it.first();
      case Message.Favour it -> it.ballot() + ", knows " + it.chosenUpTo();
      case Message.Prepare it ->
          it.ballot()
              + " from "
              + it.first()
              + (it.from() == it.first() ? "" : ", told up to " + (it.from() - 1));
      case Message.Promise it -> {
        String part =
            it.from() == it.first() && it.next() == 0
                ? ""
                : " part " + it.from() + (it.next() == 0 ? " to end" : " to before " + it.next());
        yield it.ballot()
            + " from "
            + it.first()
            + part
            + " "
            + reports(it.reports())
            + of(it.stamp())
            + (it.waitNanos() == 0 ? "" : ", wait " + it.waitNanos() / 1_000_000 + " ms");
      }
      case Message.Reject it -> it.ballot() + ", promised " + it.promised();
      case Message.Leased it -> it.ballot() + " for " + it.leftNanos() / MS + " ms";
      case Message.Behind it -> it.ballot() + ", knows " + it.chosenUpTo();
      case Message.Untaught it -> it.ballot() + ", knows " + it.chosenUpTo();
      case Message.Accept it ->
          it.ballot()
              + " "
              + it.instance()
              + ": "
              + of(it.value())
              + ", up to "
              + it.upTo()
              + (it.learners() == 0 ? "" : ", learners " + Long.toBinaryString(it.learners()));
      case Message.Voted it -> it.ballot() + " up to " + it.upTo();
      case Message.Leads it -> it.ballot() + " at " + it.index() + " #" + (it.id() & 0xFFFF);
      case Message.Accepted it -> it.ballot() + " " + it.instance() + " " + of(it.stamp());
      case Message.Chosen it -> it.ballot() + " up to " + it.upTo();
      case Message.Learn it -> "from " + it.from();
      case Message.Learned it ->
          LongStream.range(0, it.values().size())
                  .mapToObj(i -> (it.first() + i) + ": " + of(it.values().get((int) i)))
                  .collect(Collectors.joining("; ", "{", "}"))
              + ", knows "
              + it.chosenUpTo();
      case Message.Forward it ->
          it.entries().stream().map(TranscriptFormat::of).collect(Collectors.joining(" "));
      case Message.Change it ->
          "to " + it.ballot() + ": " + of(it.value()) + (it.force() ? " forced" : "");
      case Message.ChangeRefused it ->
          "by " + it.ballot() + ": " + it.status() + ", " + it.detail();
      case Message.Confirm it -> it.ballot() + " #" + (it.ticket() & 0xFFFF);
      case Message.Confirmed it ->
          it.ballot() + " #" + (it.ticket() & 0xFFFF) + " " + of(it.stamp());
      case Message.Release it -> it.ballot().toString();
      case Message.Released it -> it.ballot().toString();
      case Message.Read it ->
          (it.majority() ? "with majority #" : "with lease #") + (it.id() & 0xFFFF);
      case Message.ReadAt it -> it.index() + " #" + (it.id() & 0xFFFF);
      case Message.Succeed it -> it.ballot().toString();
    };
  }

  static String of(Value value) {
    return value.kind() == Value.Kind.BATCH
        ? value.entries().stream().map(TranscriptFormat::of).collect(Collectors.joining(" "))
        : value.toString();
  }

  static String of(Entry entry) {
    String name = entry.node() + "." + entry.boot() + "#" + entry.sequence();
    return entry.isTombstone() ? name + "(tombstone)" : name + "(" + payload(entry) + ")";
  }

  private static String payload(Entry entry) {
    return new String(entry.bytes(), entry.offset(), entry.length(), StandardCharsets.UTF_8);
  }

  static String of(Membership membership) {
    String ids =
        membership.members().stream()
            .map(Member::nodeId)
            .map(String::valueOf)
            .collect(Collectors.joining(","));
    return "epoch " + membership.version() + " {" + ids + "}";
  }

  static String of(Write write) {
    String hint = "   hint " + write.hint();
    if (write instanceof Write.Promised it) {
      return "promised " + it.ballot() + (it.dropped() ? " dropped" : "") + hint;
    }
    if (write instanceof Write.Accepted it) {
      return "accepted " + it.instance() + " in " + it.ballot() + ": " + of(it.value()) + hint;
    }
    if (write instanceof Write.Covered it) {
      return "covered up to " + it.instance();
    }
    Write.Chosen it = (Write.Chosen) write;
    return "chosen " + it.instance() + ": " + of(it.value()) + hint;
  }

  static String of(Outcome outcome) {
    if (outcome instanceof Outcome.Decided it) {
      String answers =
          IntStream.range(0, it.verdicts().size())
              .mapToObj(i -> verdict(it, i))
              .collect(Collectors.joining());
      return "decides " + it.instance() + ": " + of(it.value()) + answers;
    }
    if (outcome instanceof Outcome.Installed it) {
      return "loads the checkpoint at " + it.instance();
    }
    if (outcome instanceof Outcome.Covered it) {
      return "answers " + it.caller().callback() + ": OK, by the checkpoint";
    }
    if (outcome instanceof Outcome.Ended it) {
      return "ends " + it.caller().callback() + ": " + it.status() + ", " + it.detail();
    }
    if (outcome instanceof Outcome.Answered it) {
      String at = it.instance() == 0 ? "" : " at " + it.instance();
      String why = it.detail().isEmpty() ? "" : ", " + it.detail();
      return "answers " + it.caller() + ": " + it.status() + at + why;
    }
    if (outcome instanceof Outcome.ReadIndex it) {
      return "reads " + it.reads() + " at " + it.index();
    }
    if (outcome instanceof Outcome.MasterChanged) {
      return "sees another master";
    }
    if (outcome instanceof Outcome.MembershipChanged it) {
      return "is in " + of(it.membership());
    }
    if (outcome instanceof Outcome.Prepared it) {
      return it.prepared() ? "is prepared" : "is not prepared any more";
    }
    if (outcome instanceof Outcome.Serve it) {
      return "serves " + it.node() + " from the log, from " + it.from() + " to " + it.upTo();
    }
    if (outcome instanceof Outcome.Disagreed it) {
      return "sees another value at " + it.instance() + ", of node " + it.node();
    }
    if (outcome instanceof Outcome.Agreed it) {
      return "holds the value of a majority at " + it.instance() + "; others: " + it.outvoted();
    }
    if (outcome instanceof Outcome.BallotReused it) {
      return "sees two values at " + it.instance() + " in one ballot of node " + it.node();
    }
    return "halts: " + ((Outcome.Halted) outcome).reason();
  }

  /** The verdict on an entry. It is omitted if the entry is executed and no user waits for it. */
  private static String verdict(Outcome.Decided decided, int i) {
    Verdict verdict = decided.verdicts().get(i);
    Object caller = TestUser.nameOf(decided.callers().at(i));
    if (verdict == Verdict.EXECUTE && caller == null) {
      return "";
    }
    String word = verdict.name().toLowerCase(Locale.ROOT);
    String which = of(decided.value().entries().get(i)).replaceAll("\\(.*", "");
    return caller == null ? ", " + word + " " + which : ", " + word + " for " + caller;
  }

  static String of(GrantStamp stamp) {
    return "(" + stamp.boot() + "/" + stamp.number() + ")";
  }

  private static String reports(List<Message.Report> reports) {
    return reports.stream()
        .map(it ->
            it.instance()
                + (it.accepted() == null ? " chosen" : " in " + it.accepted())
                + ": "
                + of(it.value()))
        .collect(Collectors.joining("; ", "{", "}"));
  }
}
