package io.github.skywalker.examples.journey.server.wire;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Holds the input of a connection, and decodes one request at a time, with the errors of Redis.
 *
 * <p>Memory is allocated for bytes that have arrived, not for lengths that the client announces. A
 * command that is too long is refused at once, and its rest is skipped. Thread: the event loop of
 * the connection.
 */
public final class RequestParser {

  private enum State {
    COMMAND,
    WORD_HEADER,
    WORD,
    WORD_END,
    BROKEN
  }

  private static final byte[] EMPTY = {};
  private static final byte[][] NO_WORDS = {};
  private static final long INVALID = Long.MIN_VALUE;

  /** The limits of Redis. A request that exceeds one gets a protocol error. */
  private static final int BULK_BYTES = 512 << 20;

  private static final int UNAUTHENTICATED_WORDS = 10;
  private static final int UNAUTHENTICATED_BULK_BYTES = 16 << 10;

  /** With these limits, a command that {@link #shortCommand} decodes exceeds no other limit. */
  private static final int SHORT_WORDS = 16;

  private static final int SHORT_DIGITS = 4;

  private final Queue<byte[]> chunks = new ArrayDeque<>(2);
  private long queuedBytes;
  private byte[] chunk = EMPTY;
  private int at;

  /** The start of a line whose end has not arrived. */
  private @Nullable ByteArrayOutputStream partialLine;

  /** The array that contains the last complete line. */
  private byte[] line = EMPTY;

  private int lineStart;
  private int lineEnd;

  private State state = State.COMMAND;
  private byte[][] words = NO_WORDS;
  private int wordCount;
  private int wordsRead;
  private byte[] word = EMPTY;
  private int wordLength;
  private int wordRead;
  private long commandBytes;
  private boolean isSkipping;

  /** Adds input. The array is not copied. */
  public void add(byte[] input) {
    if (state != State.BROKEN && input.length > 0) {
      chunks.add(input);
      queuedBytes += input.length + Limits.ARRAY_OVERHEAD;
    }
  }

  /** The size of the input that has not been decoded. */
  public long unreadBytes() {
    return queuedBytes + chunk.length - at;
  }

  /** The memory for unread input and for an incomplete command. */
  public long heldBytes() {
    long command = isSkipping ? 0 : commandBytes - wordLength + word.length;
    return unreadBytes()
        + command
        + (long) words.length * Limits.ARRAY_OVERHEAD
        + (partialLine == null ? 0 : partialLine.size());
  }

  /**
   * Returns the next request; null if it has not arrived completely.
   *
   * @param isAuthenticated false allows only short commands
   */
  public @Nullable Request next(boolean isAuthenticated) {
    while (hasInput()) {
      Request request =
          switch (state) {
            case COMMAND -> readCommand(isAuthenticated);
            case WORD_HEADER -> readLine() ? startWord(isAuthenticated) : null;
            case WORD -> readWord();
            case WORD_END -> endWord();
            case BROKEN -> throw new IllegalStateException("Input after a protocol error");
          };
      if (request != null) {
        return request;
      }
    }
    return null;
  }

  /** Drops the present and all later input. */
  public void discard() {
    state = State.BROKEN;
    chunks.clear();
    queuedBytes = 0;
    at = chunk.length;
    words = NO_WORDS;
    word = EMPTY;
    isSkipping = true;
  }

  private boolean hasInput() {
    if (at < chunk.length) {
      return true;
    }
    at = 0;
    line = EMPTY;
    if (chunks.isEmpty()) {
      chunk = EMPTY;
      return false;
    }
    chunk = chunks.remove();
    queuedBytes -= chunk.length + Limits.ARRAY_OVERHEAD;
    return true;
  }

  private @Nullable Request readCommand(boolean isAuthenticated) {
    if (isAuthenticated && partialLine == null) {
      int start = at;
      Request whole = shortCommand();
      if (whole != null) {
        return whole;
      }
      at = start;
    }
    return readLine() ? startCommand(isAuthenticated) : null;
  }

  /**
   * Decodes a short, valid command that lies within the present chunk, as most do. Returns null for
   * any other input, which is then decoded state by state.
   */
  private @Nullable Request shortCommand() {
    int count = shortHeader('*');
    if (count < 1 || count > SHORT_WORDS) {
      return null;
    }
    byte[][] all = new byte[count][];
    for (int i = 0; i < count; i++) {
      int length = shortHeader('$');
      if (length < 0 || !isLineEnd(at + length)) {
        return null;
      }
      all[i] = Arrays.copyOfRange(chunk, at, at + length);
      at += length + 2;
    }
    return new Request.Call(all);
  }

  /** Reads a line with a type and a short number. Returns the number, or -1 for other input. */
  private int shortHeader(char type) {
    byte[] input = chunk;
    int first = at + 1;
    if (first >= input.length || input[at] != type) {
      return -1;
    }
    int limit = Math.min(input.length, first + (input[first] == '0' ? 1 : SHORT_DIGITS));
    int end = first;
    int value = 0;
    while (end < limit && input[end] >= '0' && input[end] <= '9') {
      value = 10 * value + input[end++] - '0';
    }
    at = end + 2;
    return end > first && isLineEnd(end) ? value : -1;
  }

  private boolean isLineEnd(int index) {
    return index + 1 < chunk.length && chunk[index] == '\r' && chunk[index + 1] == '\n';
  }

  /** Returns true when a line is complete, or is too long already. */
  private boolean readLine() {
    int end = at;
    while (end < chunk.length && chunk[end] != '\n') {
      end++;
    }
    boolean isComplete = end < chunk.length;
    line = chunk;
    lineStart = at;
    lineEnd = end;
    at = isComplete ? end + 1 : end;
    if (!isComplete || partialLine != null) {
      if (partialLine == null) {
        partialLine = new ByteArrayOutputStream();
      }
      partialLine.write(chunk, lineStart, end - lineStart);
      if (!isComplete && partialLine.size() <= Limits.INLINE_BYTES) {
        return false;
      }
      line = partialLine.toByteArray();
      lineStart = 0;
      lineEnd = line.length;
      partialLine = null;
    }
    return true;
  }

  private boolean isLineTooLong() {
    return lineEnd - lineStart > Limits.INLINE_BYTES;
  }

  /** Returns the number between the first byte of the line and its carriage return. */
  private long number() {
    int end = lineEnd - 1;
    int first = lineStart + 1;
    boolean isNegative = first < end && line[first] == '-';
    if (isNegative) {
      first++;
    }
    int digits = end - first;
    if (digits < 1
        || digits > 18
        || line[end] != '\r'
        || (line[first] == '0' && (digits > 1 || isNegative))) {
      return INVALID;
    }
    long value = 0;
    for (int i = first; i < end; i++) {
      if (line[i] < '0' || line[i] > '9') {
        return INVALID;
      }
      value = 10 * value + line[i] - '0';
    }
    return isNegative ? -value : value;
  }

  private @Nullable Request startCommand(boolean isAuthenticated) {
    if (line[lineStart] != '*') {
      return inline();
    }
    long count = number();
    if (count == INVALID || count > Integer.MAX_VALUE) {
      return broken(isLineTooLong() ? "too big mbulk count string" : "invalid multibulk length");
    }
    if (!isAuthenticated && count > UNAUTHENTICATED_WORDS) {
      return broken("unauthenticated multibulk length");
    }
    if (count > Limits.REQUEST_WORDS) {
      return broken(
          "the command has " + count + " words; at most " + Limits.REQUEST_WORDS + " are allowed");
    }
    if (count > 0) {
      wordCount = (int) count;
      wordsRead = 0;
      words = new byte[Math.min(wordCount, 16)][];
      state = State.WORD_HEADER;
    }
    return null;
  }

  private @Nullable Request inline() {
    if (isLineTooLong()) {
      return broken("too big inline request");
    }
    List<byte[]> split = InlineCommand.split(line, lineStart, lineEnd);
    if (split == null) {
      return broken("unbalanced quotes in request");
    }
    if (split.isEmpty()) {
      return null;
    }
    Request.Call call = new Request.Call(split.toArray(NO_WORDS));
    // A web page can make a browser send an HTTP request, whose body must not be executed.
    String name = call.keyword(0);
    return name.equals("post") || name.equals("host:")
        ? broken("this port does not serve HTTP")
        : call;
  }

  private @Nullable Request startWord(boolean isAuthenticated) {
    if (isLineTooLong()) {
      return broken("too big bulk count string");
    }
    if (line[lineStart] != '$') {
      return broken("expected '$', got '" + (char) (line[lineStart] & 0xff) + "'");
    }
    long length = number();
    if (length < 0 || length > BULK_BYTES) {
      return broken("invalid bulk length");
    }
    if (!isAuthenticated && length > UNAUTHENTICATED_BULK_BYTES) {
      return broken("unauthenticated bulk length");
    }
    wordLength = (int) length;
    wordRead = 0;
    commandBytes += length;
    state = State.WORD;
    if (commandBytes > Limits.REQUEST_BYTES && !isSkipping) {
      isSkipping = true;
      words = NO_WORDS;
      return new Request.Refused(
          "ERR the command has at least "
              + commandBytes
              + " bytes; at most "
              + Limits.REQUEST_BYTES
              + " are allowed",
          false);
    }
    return readWord();
  }

  private @Nullable Request readWord() {
    int length = Math.min(wordLength - wordRead, chunk.length - at);
    if (!isSkipping) {
      copyToWord(length);
    }
    at += length;
    wordRead += length;
    if (wordRead < wordLength) {
      return null;
    }
    state = State.WORD_END;
    return endWord();
  }

  private void copyToWord(int length) {
    if (wordRead == 0) {
      word = Arrays.copyOfRange(chunk, at, at + length);
      return;
    }
    if (word.length < wordRead + length) {
      word = Arrays.copyOf(word, Math.min(wordLength, 2 * (wordRead + length)));
    }
    System.arraycopy(chunk, at, word, wordRead, length);
  }

  private @Nullable Request endWord() {
    for (; wordRead < wordLength + 2; wordRead++) {
      if (at == chunk.length) {
        return null;
      }
      if (chunk[at++] != (wordRead == wordLength ? '\r' : '\n')) {
        return broken("the bulk string is longer than its length");
      }
    }
    if (!isSkipping) {
      if (wordsRead == words.length) {
        words = Arrays.copyOf(words, Math.min(wordCount, 2 * wordsRead));
      }
      words[wordsRead] = word;
    }
    word = EMPTY;
    wordLength = 0;
    if (++wordsRead < wordCount) {
      state = State.WORD_HEADER;
      return null;
    }
    Request call = isSkipping ? null : new Request.Call(words);
    state = State.COMMAND;
    words = NO_WORDS;
    commandBytes = 0;
    isSkipping = false;
    return call;
  }

  private Request broken(String reason) {
    discard();
    return new Request.Refused("ERR Protocol error: " + reason, true);
  }
}
