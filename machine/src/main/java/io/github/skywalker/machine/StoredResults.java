package io.github.skywalker.machine;

import io.github.skywalker.storage.disk.PageFile;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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

  /** The largest output of a small result. */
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

  /** Creates an empty store that holds all request ids on the heap. */
  public StoredResults() {
    this(null, RequestPages.MAX_HEAP_BYTES);
  }

  /**
   * Creates an empty store.
   *
   * @param requestIds takes the request ids beyond their bound on the heap; null for no bound
   */
  public StoredResults(@Nullable PageFile requestIds) {
    this(requestIds, RequestPages.MAX_HEAP_BYTES);
  }

  StoredResults(@Nullable PageFile requestIds, long maxBytesOfIds) {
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
    private final ResultQueue ofLarge = new ResultQueue();
    private final ResultQueue ofSmall = new ResultQueue();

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
      return ofLarge.isEmpty() && ofSmall.isEmpty();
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
        if (outputBytes(result) > SMALL_OUTPUT_BYTES) {
          large.put(this, ofLarge, first, count, result);
        } else {
          small.put(this, ofSmall, first, count, result);
        }
      }
    }

    @Nullable SessionResult get(long sequence) {
      synchronized (StoredResults.this) {
        SessionResult found = ofSmall.get(sequence);
        return found != null ? found : ofLarge.get(sequence);
      }
    }

    void forgetUpTo(long sequence) {
      synchronized (StoredResults.this) {
        large.forgetUpTo(ofLarge, sequence);
        small.forgetUpTo(ofSmall, sequence);
      }
    }

    SortedMap<Long, SessionResult> copy() {
      synchronized (StoredResults.this) {
        SortedMap<Long, SessionResult> all = new TreeMap<>();
        ofSmall.copyTo(all);
        ofLarge.copyTo(all);
        return all;
      }
    }
  }

  /** Results with a common bound. Guarded by the store. */
  private static final class Pool {
    private final int maxBytes;

    /** The shares that hold results, in the order of their newest ones. */
    private final Map<ResultQueue, OfSession> shares = new LinkedHashMap<>();

    private @Nullable ResultQueue newest;
    private long bytes;

    Pool(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void put(OfSession session, ResultQueue share, long first, int count, SessionResult result) {
      if (share != newest || share.isEmpty()) {
        shares.remove(share);
        shares.put(share, session);
        newest = share;
      }
      bytes += share.isEmpty() ? SESSION_OVERHEAD_BYTES : 0;
      share.add(first, count, result);
      bytes += count * memoryOf(result);
      while (bytes > maxBytes) {
        Map.Entry<ResultQueue, OfSession> oldest = shares.entrySet().iterator().next();
        OfSession ofOldest = oldest.getValue();
        forgetUpTo(oldest.getKey(), oldest.getKey().firstSequence());
        ofOldest.displaced();
      }
    }

    void forgetUpTo(ResultQueue share, long sequence) {
      while (!share.isEmpty() && share.firstSequence() <= sequence) {
        long each = memoryOf(share.first());
        bytes -= each * share.removeFirst(sequence);
        if (share.isEmpty()) {
          shares.remove(share);
          bytes -= SESSION_OVERHEAD_BYTES;
        }
      }
      share.trim();
    }
  }

  /** Returns the memory that counts for each sequence number with a result. */
  private static long memoryOf(SessionResult result) {
    return (long) OVERHEAD_BYTES + outputBytes(result);
  }

  private static int outputBytes(SessionResult result) {
    return result.output() instanceof byte[] bytes ? bytes.length : 0;
  }
}
