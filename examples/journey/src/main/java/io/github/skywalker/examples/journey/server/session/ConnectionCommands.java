package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.commands.DatabaseCommands;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.server.cluster.ClusterCommands;
import io.github.skywalker.examples.journey.server.cluster.Role;
import io.github.skywalker.examples.journey.server.cluster.Sentinel;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import org.jspecify.annotations.Nullable;

/**
 * Answers the commands that concern only a connection, most of which client libraries send when
 * they connect. The replies are those of Redis 7.0.
 */
public final class ConnectionCommands {

  private static final String WRONG_PASSWORD =
      "WRONGPASS invalid username-password pair or user is disabled.";

  /** The name of the user that all clients share. */
  private static final String DEFAULT_USER = "default";

  private final Groups groups;
  private final ClientOptions options;
  private final ClientCommands clientCommands;
  private final Sentinel sentinel;

  public ConnectionCommands(
      Groups groups, ClientOptions options, ClientCommands clientCommands, Sentinel sentinel) {
    this.sentinel = sentinel;
    this.groups = groups;
    this.options = options;
    this.clientCommands = clientCommands;
  }

  /**
   * Answers a command.
   *
   * @param name the name in lower case
   * @param call the command, with a number of words that {@link CommandTable} allows
   */
  public Reply answer(String name, Request.Call call, ClientState client) {
    int words = call.size();
    return switch (name) {
      case "ping" -> {
        if (words > 2) {
          yield Reply.error(ErrorMessages.wrongArity(name));
        }
        yield words == 1 ? Reply.simple("PONG") : Reply.bulk(call.words()[1]);
      }
      case "echo" -> Reply.bulk(call.words()[1]);
      case "quit" -> Reply.OK;
      case "select" -> select(call, client);
      case "auth" -> authenticate(call, client);
      case "hello" -> hello(call, client);
      case "reset" -> {
        client.reset(options.password().isEmpty());
        yield Reply.simple("RESET");
      }
      case "client" -> clientCommands.answer(call, client);
      case "asking" -> groups.hasSlots() ? Reply.OK : ClusterCommands.DISABLED;
      case "readonly", "readwrite" -> {
        if (!groups.hasSlots()) {
          yield ClusterCommands.DISABLED;
        }
        client.setReadOnly(name.equals("readonly"));
        yield Reply.OK;
      }
      default -> throw new IllegalArgumentException(name);
    };
  }

  private Reply select(Request.Call call, ClientState client) {
    String refusal = refusalOfSelect(call);
    if (refusal != null) {
      return Reply.error(refusal);
    }
    client.select((int) call.integer(1).orElseThrow());
    return Reply.OK;
  }

  /** Returns the error for a SELECT; null if it succeeds. */
  public @Nullable String refusalOfSelect(Request.Call call) {
    if (call.integer(1).isEmpty()) {
      return ErrorMessages.NO_INTEGER;
    }
    long number = call.integer(1).orElseThrow();
    if (number != (int) number) {
      return DatabaseCommands.NOT_32_BITS;
    }
    if (number < 0 || number >= Keyspace.DATABASES) {
      return "ERR DB index is out of range";
    }
    return number == 0 ? null : groups.refusalOfDatabases("SELECT");
  }

  private Reply authenticate(Request.Call call, ClientState client) {
    if (call.size() > 3) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    if (call.size() == 2 && options.password().isEmpty()) {
      return Reply.error(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    }
    String user = call.size() == 2 ? DEFAULT_USER : call.text(1);
    return logIn(user, call.words()[call.size() - 1], client)
        ? Reply.OK
        : Reply.error(WRONG_PASSWORD);
  }

  private boolean logIn(String user, byte[] password, ClientState client) {
    boolean isOperator = user.equals(AdminToken.USER) && options.acceptsToken(password);
    boolean isRight = isOperator || (user.equals(DEFAULT_USER) && options.accepts(password));
    if (isRight) {
      client.authenticated(isOperator ? password : null);
    }
    return isRight;
  }

  private Reply hello(Request.Call call, ClientState client) {
    int protocol = client.protocol();
    int words = call.size();
    if (words > 1) {
      try {
        protocol = Integer.parseInt(call.text(1));
      } catch (NumberFormatException noNumber) {
        return Reply.error("ERR Protocol version is not an integer or out of range");
      }
      if (protocol != ReplyWriter.RESP2 && protocol != ReplyWriter.RESP3) {
        return Reply.error("NOPROTO unsupported protocol version");
      }
    }
    for (int i = 2; i < words; i++) {
      String option = call.text(i);
      if (option.equalsIgnoreCase("AUTH") && i + 2 < words) {
        if (!logIn(call.text(i + 1), call.words()[i + 2], client)) {
          return Reply.error(WRONG_PASSWORD);
        }
        i += 2;
      } else if (option.equalsIgnoreCase("SETNAME") && i + 1 < words) {
        if (!client.setName(call.text(++i))) {
          return Reply.error("ERR Client names" + ClientCommands.WRONG_NAME);
        }
      } else {
        return Reply.error("ERR Syntax error in HELLO option '" + option + "'");
      }
    }
    if (!client.isAuthenticated()) {
      return Reply.error(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " AUTH <user> <pass> option can be used to authenticate the client and select the"
              + " RESP protocol version at the same time");
    }
    client.setProtocol(protocol);
    int used = protocol;
    Role role = sentinel.role(client.isOnSentinelPort());
    boolean hasData = !(role instanceof Role.Watcher);
    return to -> {
      to.map(hasData ? 7 : 6);
      to.bulk("server");
      to.bulk("redis");
      to.bulk("version");
      to.bulk(ServerCommands.REDIS_VERSION);
      to.bulk("proto");
      to.number(used);
      to.bulk("id");
      to.number(client.id());
      to.bulk("mode");
      to.bulk(ServerCommands.mode(groups, role));
      if (hasData) {
        to.bulk("role");
        to.bulk(role instanceof Role.Master ? "master" : "replica");
      }
      to.bulk("modules");
      to.array(0);
    };
  }
}
