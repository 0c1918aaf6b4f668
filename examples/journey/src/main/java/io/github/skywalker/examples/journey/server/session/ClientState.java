package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.server.tracking.Tracker;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a client connection that its commands can change. Thread: the event loop of the
 * connection, unless a method says otherwise.
 */
public final class ClientState {

  private static final Logger log = LoggerFactory.getLogger(ClientState.class);

  private static final String NO_SUBSCRIPTIONS = "sub=0 psub=0 ssub=0";

  /** The commands that get replies; see CLIENT REPLY. */
  enum ReplyMode {
    ON,
    OFF,

    /** The present command is CLIENT REPLY SKIP. */
    SKIP_NEXT,
    SKIP
  }

  private final Channel channel;
  private final Connection connection;
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final long id;
  private final long globalId;
  private final Tracker tracker;
  private final String address;
  private final String localAddress;
  private final long connectedNanos = System.nanoTime();
  private volatile long lastNanos = connectedNanos;
  private volatile String lastCommand = "NULL";
  private volatile String name = "";
  private volatile String library = "";
  private volatile String libraryVersion = "";
  private volatile int protocol = ReplyWriter.RESP2;
  private volatile String subscriptions = NO_SUBSCRIPTIONS;
  private volatile boolean isReadOnly;
  private volatile boolean isMonitor;
  private volatile int database;
  private boolean isAuthenticated;

  /** The token with which the client has logged in as an operator, or null. */
  private byte @Nullable [] token;

  private final boolean isOnSentinelPort;
  private ReplyMode replyMode = ReplyMode.ON;

  // Only CLIENT LIST reads these fields from other threads, and may show earlier values.
  private int queuedCommands = -1;
  private boolean isBlocked;
  private int inputBytes;
  private int outputBytes;
  private int totalBytes;

  ClientState(
      long id,
      long globalId,
      Channel channel,
      Connection connection,
      Tracker tracker,
      boolean isAuthenticated,
      boolean isOnSentinelPort) {
    this.isOnSentinelPort = isOnSentinelPort;
    this.connection = connection;
    this.globalId = globalId;
    this.tracker = tracker;
    this.channel = channel;
    this.isAuthenticated = isAuthenticated;
    this.id = id;
    this.address = show(channel.remoteAddress());
    this.localAddress = show(channel.localAddress());
  }

  private static String show(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress known ? Addresses.show(known) : "?:0";
  }

  /** Whether the last command is JOURNEY, which the commands for operators send. */
  public boolean isOperator() {
    return lastCommand.startsWith("journey");
  }

  /** Notes that a command has arrived. */
  public void began(String command) {
    if (!command.equals(lastCommand)) {
      lastCommand = command;
    }
  }

  /** Notes that a command has begun, or was refused. */
  public void dispatched() {
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP;
    } else if (replyMode == ReplyMode.SKIP) {
      replyMode = ReplyMode.ON;
    }
  }

  /** Whether the present command gets a reply. */
  public boolean wantsReply() {
    return replyMode == ReplyMode.ON;
  }

  void setReplyMode(ReplyMode mode) {
    if (mode != ReplyMode.SKIP_NEXT || replyMode != ReplyMode.OFF) {
      replyMode = mode;
    }
  }

  /**
   * Notes the state of the commands for {@code CLIENT LIST}.
   *
   * @param queued the number of commands in the transaction; -1 outside of one
   */
  public void showCommands(int queued, boolean blocked) {
    queuedCommands = queued;
    isBlocked = blocked;
  }

  /** Notes the sizes of the buffers for {@code CLIENT LIST}. */
  public void showBuffers(long input, long output, long total) {
    inputBytes = (int) input;
    outputBytes = (int) output;
    totalBytes = (int) total;
  }

  /** See {@link Connection#isWriting}. Thread: any. */
  CompletableFuture<Boolean> isWriting() {
    return CompletableFuture.supplyAsync(connection::isWriting, channel.eventLoop());
  }

  /** See {@link Connection#unblock}. Thread: any. */
  CompletableFuture<Boolean> unblock(boolean withError) {
    return CompletableFuture.completedFuture(withError)
        .thenComposeAsync(connection::unblock, channel.eventLoop());
  }

  /** Lets the connection begin its waiting commands. Thread: any. */
  void wake() {
    channel.eventLoop().execute(connection::serveSoon);
  }

  /** Notes that input has arrived, or output was sent. */
  public void transferred() {
    lastNanos = System.nanoTime();
  }

  /** The time since the last input or output. Thread: any. */
  public long idleNanos() {
    return System.nanoTime() - lastNanos;
  }

  /** The memory for the texts that the client has set. */
  public int heldBytes() {
    return name.length() + library.length() + libraryVersion.length();
  }

  /** Whether the connection is neither closed nor about to be closed. Thread: any. */
  public boolean isOpen() {
    return !isClosing.get() && channel.isOpen();
  }

  /** Stops serving the client, logs the reason, and closes the connection. Thread: any. */
  public void disconnect(String reason) {
    if (!isClosing.getAndSet(true)) {
      log.warn("Closing the connection of client {}: {}", address, reason);
      close();
    }
  }

  /** Closes the connection in a later task. Thread: any. */
  @SuppressWarnings("FutureReturnValueIgnored") // the channel is closed in any case
  public void close() {
    channel.eventLoop().execute(channel::close);
  }

  /** Like {@link #close}, except for a subscriber without a running write. Thread: any. */
  void closeUnlessListening() {
    channel
        .eventLoop()
        .execute(() -> {
          if (!isSubscribed() || isBlocked || connection.isWriting()) {
            var _ = channel.close();
          }
        });
  }

  public boolean isOnSentinelPort() {
    return isOnSentinelPort;
  }

  public boolean isAuthenticated() {
    return isAuthenticated;
  }

  /** Logs an operator out whose token has been replaced or deleted. */
  public void checkToken(ClientOptions options) {
    if (token != null && !options.acceptsToken(token)) {
      token = null;
      isAuthenticated = options.password().isEmpty();
    }
  }

  /** Whether the client may send the commands of operators. */
  public boolean mayOperate(ClientOptions options) {
    return token != null || options.trusts(channel.remoteAddress());
  }

  /** Logs the client in, with the token of an operator, or with null as the default user. */
  void authenticated(byte @Nullable [] shownToken) {
    token = shownToken;
    isAuthenticated = true;
  }

  /** The selected database. Thread: any. */
  public int database() {
    return database;
  }

  void select(int number) {
    database = number;
  }

  /** Whether the client has sent READONLY. */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  void setReadOnly(boolean readOnly) {
    isReadOnly = readOnly;
  }

  /** Sets the numbers of subscriptions, in the format of {@code CLIENT LIST}. */
  public void setSubscriptions(String counts) {
    subscriptions = counts;
  }

  public boolean isSubscribed() {
    return !subscriptions.equals(NO_SUBSCRIPTIONS);
  }

  /** Returns the type by which CLIENT selects connections. Thread: any. */
  String type() {
    return isSubscribed() ? "pubsub" : "normal";
  }

  private String flags() {
    String flags =
        (isMonitor ? "O" : "")
            + (isSubscribed() ? "P" : "")
            + (queuedCommands >= 0 ? "x" : "")
            + (isBlocked ? "b" : "")
            + tracker.flags()
            + (isReadOnly ? "r" : "");
    return flags.isEmpty() ? "N" : flags;
  }

  public String address() {
    return address;
  }

  String localAddress() {
    return localAddress;
  }

  public boolean usesResp3() {
    return protocol == ReplyWriter.RESP3;
  }

  /** The id of the connection, which is never used again while the server runs. */
  public long id() {
    return id;
  }

  /** The id for proposals, which differs from those of other servers and of earlier starts. */
  public long globalId() {
    return globalId;
  }

  /** Thread: any. */
  public Tracker tracker() {
    return tracker;
  }

  /** Whether the client has sent MONITOR. */
  public boolean isMonitor() {
    return isMonitor;
  }

  public void becomeMonitor() {
    isMonitor = true;
  }

  public String name() {
    return name;
  }

  public int protocol() {
    return protocol;
  }

  void setProtocol(int newProtocol) {
    protocol = newProtocol;
  }

  void setLibrary(String newLibrary) {
    library = newLibrary;
  }

  void setLibraryVersion(String newVersion) {
    libraryVersion = newVersion;
  }

  /** Sets the name; returns false if it contains characters that are not allowed. */
  boolean setName(String newName) {
    if (!isPrintable(newName)) {
      return false;
    }
    name = newName;
    return true;
  }

  /** Whether a text has only printable ASCII characters and no spaces. */
  static boolean isPrintable(String text) {
    return text.chars().allMatch(character -> character > ' ' && character <= '~');
  }

  /** Executes RESET on this state. The name and version of the client library are kept. */
  void reset(boolean needsNoPassword) {
    isAuthenticated = needsNoPassword;
    token = null;
    isReadOnly = false;
    isMonitor = false;
    replyMode = ReplyMode.ON;
    tracker.stop();
    database = 0;
    subscriptions = NO_SUBSCRIPTIONS;
    name = "";
    protocol = ReplyWriter.RESP2;
  }

  /** Describes the connection in the format of {@code CLIENT LIST}. Thread: any. */
  String describe() {
    long now = System.nanoTime();
    return "id="
        + id
        + " addr="
        + address
        + " laddr="
        + localAddress
        + " fd=-1 name="
        + name
        + " age="
        + TimeUnit.NANOSECONDS.toSeconds(now - connectedNanos)
        + " idle="
        + TimeUnit.NANOSECONDS.toSeconds(now - lastNanos)
        + " flags="
        + flags()
        + " db="
        + database
        + " "
        + subscriptions
        + " multi="
        + queuedCommands
        + " qbuf="
        + inputBytes
        + " qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem="
        + outputBytes
        + " tot-mem="
        + totalBytes
        + " events="
        + (outputBytes > 0 ? "rw" : "r")
        + " cmd="
        + lastCommand
        + " user=default redir="
        + tracker.redirect()
        + " resp="
        + protocol
        + " lib-name="
        + library
        + " lib-ver="
        + libraryVersion
        + "\n";
  }
}
