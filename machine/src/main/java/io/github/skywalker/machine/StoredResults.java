package io.github.skywalker.machine;

import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.storage.disk.PageFile;
import io.github.skywalker.storage.disk.RecentRecords;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The results that the sessions of all groups of a node keep for repetitions. Rule E11.
 *
 * <p>A sender confirms its results only with its next proposal, so the last results of an idle
 * session stay here until newer results displace them. Large outputs have their own bound, so that
 * they displace no small results.
 *
 * <p>Thread: any.
 */
public final class StoredResults {
  /** The most memory for results with large outputs. */
  static final int MAX_LARGE_BYTES = 16 << 20;

  /** The most memory for the other results. */
  static final int MAX_SMALL_BYTES = 8 << 20;

  private static final int SMALL_OUTPUT_BYTES = 1 << 10;

  /** The approximate memory of a result without its output. */
  private static final int OVERHEAD_BYTES = 64;

  /** The approximate memory that the results of one session take in addition, if it has any. */
  private static final int SESSION_OVERHEAD_BYTES = 384;

  private record SessionKey(Object group, long id) {}

  /** The results of the sessions that are not on the heap, as long as they have any. */
  private final Map<SessionKey, OfSession> parked = new HashMap<>();

  private final Pool large = new Pool(MAX_LARGE_BYTES);
  private final Pool small = new Pool(MAX_SMALL_BYTES);

  /** The outputs of requests with an id, which have their own bound. Rule E8. */
  final RequestOutputs requestOutputs = new RequestOutputs();

  /** The ids of these requests, and the parked sessions. Rule Q15. */
  final RequestPages requestPages;

  /** Holds the {@link RecentOutputs} of all groups; null if the node has no files. */
  final @Nullable RecentRecords recentOutputs;

  /** Takes the notes of machines; null if the node has no files. */
  final @Nullable HistoryFiles history;

  /** Creates an empty store that holds all request ids on the heap. */
  public StoredResults() {
    this(null, null, null);
  }

  /**
   * Creates an empty store.
   *
   * @param requestIds takes the request ids beyond their bound on the heap; null for no bound
   * @param recentOutputs has the outputs from before a crash; null if the node has no files
   * @param history null if the node has no files
   */
  public StoredResults(
      @Nullable PageFile requestIds,
      @Nullable RecentRecords recentOutputs,
      @Nullable HistoryFiles history) {
    this(requestIds, RequestPages.MAX_HEAP_BYTES, recentOutputs, history);
  }

  StoredResults(
      @Nullable PageFile requestIds,
      long maxBytesOfIds,
      @Nullable RecentRecords recentOutputs,
      @Nullable HistoryFiles history) {
    this.history = history;
    this.recentOutputs = recentOutputs;
    this.requestPages = new RequestPages(requestIds, maxBytesOfIds);
  }

  /** Returns the results of a session that is new, or that is no longer parked. */
  synchronized OfSession resultsOf(Object group, long id) {
    OfSession results = parkedResultsOf(group, id);
    parked.remove(results.key());
    return results;
  }

  /** Returns the results of a session that stays parked. */
  synchronized OfSession parkedResultsOf(Object group, long id) {
    OfSession results = parked.get(new SessionKey(group, id));
    return results != null ? results : new OfSession(group, id);
  }

  /** The results of one session, by sequence number. Any of them may disappear at any time. */
  final class OfSession {
    /** Null until the session has a large result. */
    private @Nullable Share ofLarge;

    private final Share ofSmall = new Share(this);

    private final Object group;
    private final long id;

    private OfSession(Object group, long id) {
      this.group = group;
      this.id = id;
    }

    private SessionKey key() {
      return new SessionKey(group, id);
    }

    /** Lets {@link #resultsOf} find the results, when their session no longer refers to them. */
    void park() {
      synchronized (StoredResults.this) {
        if (!isEmpty()) {
          parked.put(key(), this);
        }
      }
    }

    private boolean isEmpty() {
      return (ofLarge == null || ofLarge.isEmpty()) && ofSmall.isEmpty();
    }

    /** Called when newer results have displaced some of these. */
    private void displaced() {
      if (isEmpty()) {
        parked.remove(key());
      }
    }

    /** Adds one result for consecutive sequence numbers, which are higher than all before. */
    void put(long first, int count, SessionResult result) {
      synchronized (StoredResults.this) {
        if (bytesOf(result.output()) > SMALL_OUTPUT_BYTES) {
          ofLarge = ofLarge == null ? new Share(this) : ofLarge;
          large.put(ofLarge, first, count, result);
        } else {
          small.put(ofSmall, first, count, result);
        }
      }
    }

    @Nullable SessionResult get(long sequence) {
      synchronized (StoredResults.this) {
        SessionResult found = ofSmall.get(sequence);
        return found != null || ofLarge == null ? found : ofLarge.get(sequence);
      }
    }

    void forgetUpTo(long sequence) {
      synchronized (StoredResults.this) {
        if (ofLarge != null) {
          large.forgetUpTo(ofLarge, sequence);
        }
        small.forgetUpTo(ofSmall, sequence);
      }
    }

    SortedMap<Long, SessionResult> copy() {
      synchronized (StoredResults.this) {
        SortedMap<Long, SessionResult> all = new TreeMap<>();
        ofSmall.copyTo(all);
        if (ofLarge != null) {
          ofLarge.copyTo(all);
        }
        return all;
      }
    }
  }

  /** The results of one session in one pool. Guarded by the store. */
  private static final class Share extends ResultQueue {
    final OfSession session;

    /** The number of its newest result among all results of the pool. */
    long newest;

    /**
     * An earlier value of {@link #newest}, by which the pool has sorted it; 0 if it is not listed.
     */
    long listedAt;

    Share(OfSession session) {
      this.session = session;
    }
  }

  /**
   * Results with a common bound. The session whose newest result is the oldest loses its results
   * first. The sessions are sorted only when the bound is reached, so an ordinary proposal changes
   * only numbers. Guarded by the store.
   */
  private static final class Pool {
    private final int maxBytes;

    /** The shares that hold results, and possibly {@link #emptied}. */
    private final NavigableSet<Share> shares =
        new TreeSet<>(Comparator.comparingLong(share -> share.listedAt));

    /**
     * The share that has become empty last. It stays listed, since its next result usually follows.
     */
    private @Nullable Share emptied;

    private long added;
    private long bytes;

    Pool(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void put(Share share, long first, int count, SessionResult result) {
      share.newest = ++added;
      if (share.listedAt == 0) {
        list(share);
      }
      bytes += share.isEmpty() ? SESSION_OVERHEAD_BYTES : 0;
      share.add(first, count, result);
      bytes += count * memoryOf(result.output());
      while (bytes > maxBytes) {
        Share oldest = shares.first();
        if (oldest.isEmpty()) {
          unlist(oldest);
        } else if (oldest.listedAt != oldest.newest) {
          unlist(oldest);
          list(oldest);
        } else {
          forgetUpTo(oldest, oldest.firstSequence());
          oldest.session.displaced();
        }
      }
    }

    void forgetUpTo(Share share, long sequence) {
      while (!share.isEmpty() && share.firstSequence() <= sequence) {
        long each = memoryOf(share.firstOutput());
        bytes -= each * share.removeFirst(sequence);
        if (share.isEmpty()) {
          bytes -= SESSION_OVERHEAD_BYTES;
          noteEmpty(share);
        }
      }
      share.trim();
    }

    private void noteEmpty(Share share) {
      if (emptied != null && emptied != share && emptied.isEmpty()) {
        unlist(emptied);
      }
      emptied = share;
    }

    private void list(Share share) {
      share.listedAt = share.newest;
      shares.add(share);
    }

    private void unlist(Share share) {
      shares.remove(share);
      share.listedAt = 0;
    }
  }

  /** Returns the memory that counts for each sequence number with an output. */
  private static long memoryOf(@Nullable Object output) {
    return (long) OVERHEAD_BYTES + bytesOf(output);
  }

  private static int bytesOf(@Nullable Object output) {
    return output instanceof byte[] bytes ? bytes.length : 0;
  }
}
