package io.github.skywalker.examples.saber.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.tool.ListenAddress;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * The node of a server, and the facts that the server keeps beside the node's files. They are lost
 * together with the votes. A directory of version 0.2.0 or from a restore has no such facts at
 * first.
 *
 * <p>Thread: any.
 */
public final class Identity {

  private static final String FILE = "server.properties";

  /** The founding members, if this node is one. The file of the server may have changed since. */
  private static final String FOUNDERS = "founders";

  private static final String FOUNDER_TOKENS = "founderTokens";

  /** The last known members. The file of the server lacks their node ids. */
  private static final String MEMBERS = "members";

  /** The participants in the file, when the membership did not have to follow it any further. */
  private static final String SETTLED = "settledServers";

  /** The participants in the file at the last start. */
  private static final String LISTED = "listedServers";

  /** The participants before the last change of the file, until it is compared with the members. */
  private static final String PREVIOUS = "previousServers";

  /** The line in the file, when it was last published. */
  private static final String PUBLISHED = "publishedLine";

  /** The addresses of the port for peers. */
  private static final String ADDRESS = "address";

  private static final String LISTEN = "listen";

  private final Settings settings;
  private final Properties facts;
  private final Member self;
  private final InetSocketAddress listen;
  private final OldObservers oldObservers;

  private Identity(Settings settings, int nodeId, Properties facts) {
    this.settings = settings;
    this.facts = facts;
    this.oldObservers = new OldObservers(settings);
    // A file without lines names no address, but the other members must agree to their removal.
    boolean keepsPort = settings.isStandalone() && nodes(MEMBERS).size() > 1;
    Member named = Servers.at(settings.self().member(), nodeId);
    Member last = nodes(ADDRESS).stream().findFirst().orElse(named);
    boolean keepsHost =
        settings.guessesOwnHost()
            && last.port() == named.port()
            && nodeId > ServerLine.NODE_OF_ZERO;
    self = keepsPort || keepsHost ? last : named;
    listen =
        keepsPort
            ? ListenAddress.parse(facts.getProperty(LISTEN, self.host()), self.port())
            : settings.listen();
  }

  /** Reads the identity in the data directory; empty if the directory belongs to no node. */
  public static Optional<Identity> read(Settings settings) throws IOException {
    int nodeId = DataPaths.nodeId(settings.data());
    if (nodeId == 0) {
      return Optional.empty();
    }
    int owner = ServerLine.idOf(nodeId);
    if (owner != settings.self().id()) {
      throw new IOException(
          settings.data()
              + " belongs to server "
              + owner
              + ", not to server "
              + settings.self().id()
              + ". If it is a copy and server "
              + owner
              + " still exists, empty it. Otherwise name the right directory, or give this server"
              + " the id "
              + owner
              + " and a line server."
              + owner);
    }
    Path file = settings.data().resolve(FILE);
    Properties facts = new Properties();
    try {
      if (Files.exists(file)) {
        facts.load(new StringReader(Files.readString(file)));
      }
      Identity identity = new Identity(settings, nodeId, facts);
      identity.checkFacts();
      return Optional.of(identity);
    } catch (IllegalArgumentException | CharacterCodingException damaged) {
      throw new IOException(
          file + " is damaged: " + damaged.getMessage() + ". Delete it, and start the server again",
          damaged);
    }
  }

  private void checkFacts() {
    nodes(FOUNDERS);
    founderTokens();
    List.of(SETTLED, LISTED, PREVIOUS).forEach(this::servers);
  }

  /**
   * Makes an empty server a founder without a {@link Lobby}. Only for a caller that has just
   * created the directories of all servers in the file.
   */
  public static Identity createFounder(Settings settings) throws IOException {
    List<Member> founders = settings.members();
    return create(
        settings, new Search.Decision(settings.self().member(), founders, Set.of(), founders));
  }

  static Identity create(Settings settings, Search.Decision decision) throws IOException {
    Properties facts = new Properties();
    facts.setProperty(FOUNDERS, Words.of(decision.founders()));
    facts.setProperty(FOUNDER_TOKENS, Words.of(decision.founderTokens()));
    facts.setProperty(SETTLED, Words.of(Servers.idsOf(settings.members())));
    facts.setProperty(ADDRESS, decision.self().toString());
    Identity identity = new Identity(settings, decision.self().nodeId(), facts);
    if (!settings.isObserver()) {
      // A reconfig may have given this server another line, which must stay.
      facts.setProperty(PUBLISHED, identity.line());
    }
    DataPaths.format(settings.data(), settings.clusterName(), decision.self().nodeId());
    identity.noteMembers(decision.members());
    return identity;
  }

  public Member self() {
    return self;
  }

  /** The address on which the node listens for peers. */
  public InetSocketAddress listen() {
    return listen;
  }

  /**
   * Tells a node where its group comes from. The file of the server only contributes addresses, so
   * no change of it can found another group.
   */
  public void configure(NodeOptions.Builder node, GroupOptions.Builder group) {
    List<Member> founders = relocated(nodes(FOUNDERS));
    List<Member> members = nodes(MEMBERS).isEmpty() ? settings.members() : nodes(MEMBERS);
    List<Member> peers =
        relocated(members).stream()
            .filter(member -> Servers.idOf(member) != Servers.idOf(self))
            .toList();
    node.self(self).listen(listen).knownFollowers(oldObservers::isObserver);
    if (founders.isEmpty()) {
      group.follow(peers.isEmpty() ? List.of(self) : peers);
    } else {
      group.foundingMembers(founders);
      node.mayFound(true); // The search of the server has decided that.
      node.seeds(peers.stream().filter(peer -> !founders.contains(peer)).toList());
    }
  }

  /** Returns the nodes at the addresses that the file has for their servers. */
  private List<Member> relocated(List<Member> nodes) {
    return nodes.stream()
        .map(node ->
            node.nodeId() == self.nodeId()
                ? self
                : Servers.at(
                    Servers.find(settings.members(), Servers.idOf(node)).orElse(node),
                    node.nodeId()))
        .toList();
  }

  private List<Member> nodes(String key) {
    return Words.parse(facts.getProperty(key, ""), Member::parse);
  }

  Set<Long> founderTokens() {
    return Set.copyOf(Words.parse(facts.getProperty(FOUNDER_TOKENS, ""), Long::valueOf));
  }

  void noteMembers(Collection<Member> members) throws IOException {
    note(
        Map.of(
            MEMBERS, Words.of(members), ADDRESS, self.toString(), LISTEN, Addresses.show(listen)));
  }

  OldObservers oldObservers() {
    return oldObservers;
  }

  private Set<Integer> servers(String key) {
    return Set.copyOf(Words.parse(facts.getProperty(key, ""), Integer::valueOf));
  }

  /**
   * Whether the operator has changed the participants in the file, and the membership has not
   * followed yet. An unchanged file has no effect, because it would undo a {@code reconfig}.
   */
  boolean hasNewFile() {
    Set<Integer> settled = servers(SETTLED);
    return !settled.isEmpty() && !settled.equals(Servers.idsOf(settings.members()));
  }

  /** Stores the participants in the file. Called before the server shows its card. */
  void noteFile() throws IOException {
    Set<Integer> listed = Servers.idsOf(settings.members());
    if (!listed.equals(servers(LISTED))) {
      note(Map.of(LISTED, Words.of(listed), PREVIOUS, facts.getProperty(LISTED, "")));
    }
  }

  /** Updates {@link #hasNewFile} with the membership of a node that has caught up. */
  void compareFile(Membership present) throws IOException {
    Set<Integer> listed = Servers.idsOf(settings.members());
    Set<Integer> members = Servers.idsOf(present.members());
    Set<Integer> settled = servers(SETTLED);
    // The membership can have followed the previous file just before this server was stopped.
    if (members.equals(listed) || members.equals(servers(PREVIOUS))) {
      settled = members;
    } else if (settled.isEmpty()) {
      // Version 0.2.0 has required the founders in the file.
      settled = present.version() == 0 ? members : listed;
    }
    note(Map.of(SETTLED, Words.of(new TreeSet<>(settled)), PREVIOUS, ""));
  }

  /** Returns the addresses in the line of this server, with the host of its node. */
  public String line() {
    ServerLine own = settings.self();
    return new ServerLine(
            own.id(),
            self.host(),
            self.port(),
            own.electionPort(),
            own.role(),
            own.clientHost(),
            own.clientPort())
        .addresses();
  }

  /** Whether {@link #line} has changed since {@link #notePublished}. */
  public boolean hasNewLine() {
    return !line().equals(facts.getProperty(PUBLISHED));
  }

  public void notePublished() throws IOException {
    note(Map.of(PUBLISHED, line()));
  }

  private synchronized void note(Map<String, String> changes) throws IOException {
    Properties next = (Properties) facts.clone();
    next.putAll(changes);
    if (!next.equals(facts)) {
      StringWriter text = new StringWriter();
      next.store(text, "Written by saber. Do not edit or copy this file.");
      DataPaths.write(settings.data().resolve(FILE), text.toString().getBytes(UTF_8));
      facts.putAll(changes);
    }
  }
}
