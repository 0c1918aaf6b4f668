package io.github.skywalker.paxos.managed.messages;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LostMessages;
import io.github.skywalker.api.LostMessages.Range;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.messages.MessageLosses.Tables;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.util.ExceptionText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the tables of messages of all groups, for {@link Catalog#lostMessages}. Thread: any for the
 * call; its steps run on the management loop.
 */
public record LossSurvey(
    Executor loop, ClusterView view, CatalogAccess catalog, MessageCalls calls) {
  private static final int READS_AT_ONCE = 16;
  private static final Logger log = LoggerFactory.getLogger(LossSurvey.class);

  public CompletableFuture<LostMessages> run() {
    return catalog.catchUp().thenComposeAsync(current -> new Run().start(), loop);
  }

  private final class Run {
    private final List<Tables> partners = new ArrayList<>();
    private final List<Tables> recovered = new ArrayList<>();
    private final Set<String> unchecked = new TreeSet<>();

    CompletableFuture<LostMessages> start() {
      List<CatalogGroup> rows =
          view.catalog().groups().stream().filter(row -> row.getId() != Catalog.GROUP).toList();
      if (rows.stream().allMatch(row -> row.getRecoveriesCount() == 0)) {
        return CompletableFuture.completedFuture(result());
      }
      rows.stream()
          .filter(row -> !view.facts(row).most(ReplicaFacts::isUp))
          .forEach(row -> unchecked.add(row.getName()));
      return readAll(rows.stream(), partners)
          .thenComposeAsync(
              read -> readAll(rows.stream().filter(row -> row.getRecoveriesCount() > 0), recovered),
              loop)
          .thenCompose(read -> catalog.catchUp()) // It has the reports of the copies by now.
          .thenApplyAsync(current -> result(), loop);
    }

    private CompletableFuture<Void> readAll(Stream<CatalogGroup> rows, List<Tables> into) {
      Iterator<CatalogGroup> rest =
          rows.filter(row -> !unchecked.contains(row.getName())).toList().iterator();
      return Completions.allOf(Stream.generate(() -> readRest(rest, into)).limit(READS_AT_ONCE));
    }

    private CompletableFuture<Void> readRest(Iterator<CatalogGroup> rest, List<Tables> into) {
      if (!rest.hasNext()) {
        return CompletableFuture.completedFuture(null);
      }
      CatalogGroup row = rest.next();
      return calls
          .tables(row.getId())
          .handleAsync(
              (tables, failure) -> {
                if (failure == null) {
                  into.add(new Tables(row, tables));
                } else {
                  log.info(
                      "Group {}: its messages cannot be read: {}",
                      view.labels().ofGroup(row.getId()),
                      ExceptionText.rawMessage(failure));
                  unchecked.add(row.getName());
                }
                return row;
              },
              loop)
          .thenComposeAsync(read -> readRest(rest, into), loop);
    }

    private LostMessages result() {
      partners.removeIf(each -> each.messages().equals(MessageImage.getDefaultInstance()));
      List<Range> ranges = new ArrayList<>();
      for (Tables read : recovered) {
        CatalogGroup row = view.catalog().group(read.row().getId());
        if (row == null) {
          unchecked.add(read.row().getName());
        } else {
          ranges.addAll(MessageLosses.of(new Tables(row, read.messages()), partners));
        }
      }
      ranges.sort(
          Comparator.comparing(Range::sender)
              .thenComparing(Range::target)
              .thenComparingInt(Range::senderId)
              .thenComparingLong(Range::first));
      return new LostMessages(ranges, List.copyOf(unchecked));
    }
  }
}
