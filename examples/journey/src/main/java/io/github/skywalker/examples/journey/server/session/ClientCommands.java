package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.server.tracking.Tracker;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers the command CLIENT, which names, lists, pauses and closes connections. */
public final class ClientCommands {

  static final String WRONG_NAME = " cannot contain spaces, newlines or special characters.";

  private static final List<String> CLIENT_HELP =
      List.of(
          "CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "CACHING (YES|NO)",
          "    Choose whether the keys of the next command are tracked, in the modes OPTIN and"
              + " OPTOUT.",
          "GETNAME",
          "    Return the name of the current connection.",
          "GETREDIR",
          "    Return the ID of the connection that receives the invalidations.",
          "ID",
          "    Return the ID of the current connection.",
          "INFO",
          "    Return information about the current client connection.",
          "KILL (<address> | (ID|ADDR|LADDR|TYPE|SKIPME) <value> ...)",
          "    Close connections.",
          "LIST [TYPE (NORMAL|PUBSUB)] [ID <id> ...]",
          "    Return information about client connections.",
          "NO-EVICT (ON|OFF)",
          "    Has no effect.",
          "PAUSE <timeout> [WRITE|ALL]",
          "    Suspend all commands, or the writes, on all servers for <timeout> milliseconds.",
          "REPLY (ON|OFF|SKIP)",
          "    Control the replies sent to the current connection.",
          "SETINFO (LIB-NAME|LIB-VER) <value>",
          "    Set the name or the version of the client library.",
          "SETNAME <name>",
          "    Assign the name <name> to the current connection.",
          "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN] [OPTOUT]"
              + " [NOLOOP]",
          "    Control the invalidations for a client-side cache.",
          "TRACKINGINFO",
          "    Return the state of the tracking.",
          "UNBLOCK <id> [TIMEOUT|ERROR]",
          "    End the blocking command of a client.",
          "UNPAUSE",
          "    End the pause.",
          "HELP",
          "    Print this help.");

  private static final Set<String> TYPES = Set.of("normal", "pubsub", "master", "replica", "slave");

  private static final Set<String> WAITING = Set.of("pause", "unpause", "unblock");

  private final Clients clients;
  private final ClientPause pause;

  public ClientCommands(Clients clients, ClientPause pause) {
    this.clients = clients;
    this.pause = pause;
  }

  /** Whether a call of CLIENT waits for other connections, and needs {@link #answerLater}. */
  public static boolean waits(Request.Call call) {
    return WAITING.contains(call.keyword(1));
  }

  /** Whether a command is a call of CLIENT that cannot be part of a transaction. */
  public static boolean mustRunAlone(String name, Request.Call call) {
    return name.equals("client") && (waits(call) || call.keyword(1).equals("reply"));
  }

  public CompletableFuture<Reply> answerLater(Request.Call call) {
    String subcommand = call.keyword(1);
    if (subcommand.equals("unpause") ? call.size() != 2 : call.size() < 3) {
      return refuse(ErrorMessages.wrongArity("client|" + subcommand));
    } else if (call.size() > 4) {
      return refuse(ErrorMessages.subcommandSyntax(call));
    }
    return switch (subcommand) {
      case "pause" -> pause(call);
      case "unpause" -> pause.unpause();
      default -> unblock(call);
    };
  }

  private static CompletableFuture<Reply> refuse(String error) {
    return CompletableFuture.completedFuture(Reply.error(error));
  }

  private CompletableFuture<Reply> pause(Request.Call call) {
    String mode = call.size() == 4 ? call.keyword(3) : "all";
    OptionalLong millis = call.integer(2);
    if (!mode.equals("all") && !mode.equals("write")) {
      return refuse("ERR CLIENT PAUSE mode must be WRITE or ALL");
    } else if (millis.isEmpty()) {
      return refuse("ERR timeout is not an integer or out of range");
    } else if (millis.getAsLong() < 0) {
      return refuse("ERR timeout is negative");
    }
    return pause.pause(
        mode.equals("all") ? ClientPause.Mode.ALL : ClientPause.Mode.WRITE, millis.getAsLong());
  }

  private CompletableFuture<Reply> unblock(Request.Call call) {
    String reason = call.size() == 4 ? call.keyword(3) : "timeout";
    if (!reason.equals("timeout") && !reason.equals("error")) {
      return refuse("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    } else if (call.integer(2).isEmpty()) {
      return refuse(ErrorMessages.NO_INTEGER);
    } else if (clients.isForeign(call.integer(2).orElseThrow())) {
      return refuse(
          "ERR this id is not of this server; send CLIENT UNBLOCK to the client's server");
    }
    ClientState target = clients.find(call.integer(2).orElseThrow());
    return target == null
        ? CompletableFuture.completedFuture(Reply.number(0))
        : target.unblock(reason.equals("error")).thenApply(ended -> Reply.number(ended ? 1 : 0));
  }

  Reply answer(Request.Call call, ClientState client) {
    String subcommand = call.text(1).toLowerCase(Locale.ROOT);
    if (Tracker.SUBCOMMANDS.contains(subcommand)) {
      return client.tracker().answer(call);
    }
    int arguments = call.size() - 2;
    int expected =
        switch (subcommand) {
          case "id", "getname", "info", "help" -> 0;
          case "setname", "no-evict", "reply" -> 1;
          case "setinfo" -> 2;
          default -> arguments;
        };
    if (arguments != expected) {
      return Reply.error(ErrorMessages.wrongArity("client|" + subcommand));
    }
    return switch (subcommand) {
      case "id" -> Reply.number(client.id());
      case "getname" -> client.name().isEmpty() ? ReplyWriter::nothing : named(client.name());
      case "setname" ->
          client.setName(call.text(2)) ? Reply.OK : Reply.error("ERR Client names" + WRONG_NAME);
      case "setinfo" -> setInfo(call.text(2), call.text(3), client);
      case "info" -> to -> to.text(client.describe());
      case "list" -> list(call);
      case "kill" -> kill(call, client);
      case "no-evict" -> isOneOf(call.text(2), "on", "off");
      case "reply" -> setReplyMode(call.keyword(2), client);
      case "help" ->
          to -> {
            to.array(CLIENT_HELP.size());
            CLIENT_HELP.forEach(to::simple);
          };
      default -> Reply.error(ErrorMessages.unknownSubcommand("client", call.text(1)));
    };
  }

  private static Reply setReplyMode(String mode, ClientState client) {
    switch (mode) {
      case "on" -> client.setReplyMode(ClientState.ReplyMode.ON);
      case "off" -> client.setReplyMode(ClientState.ReplyMode.OFF);
      case "skip" -> client.setReplyMode(ClientState.ReplyMode.SKIP_NEXT);
      default -> {
        return Reply.error(ErrorMessages.SYNTAX);
      }
    }
    return Reply.OK;
  }

  private static Reply named(String name) {
    return to -> to.bulk(name);
  }

  private static Reply isOneOf(String word, String... allowed) {
    return Set.of(allowed).contains(word.toLowerCase(Locale.ROOT))
        ? Reply.OK
        : Reply.error(ErrorMessages.SYNTAX);
  }

  private static Reply setInfo(String what, String value, ClientState client) {
    String attribute = what.toLowerCase(Locale.ROOT);
    if (!attribute.equals("lib-name") && !attribute.equals("lib-ver")) {
      return Reply.error("ERR Unrecognized option '" + what + "'");
    }
    if (!ClientState.isPrintable(value)) {
      return Reply.error("ERR " + attribute + WRONG_NAME);
    }
    if (attribute.equals("lib-name")) {
      client.setLibrary(value);
    } else {
      client.setLibraryVersion(value);
    }
    return Reply.OK;
  }

  private Reply list(Request.Call call) {
    Collection<ClientState> shown = clients.all();
    if (call.size() == 4 && call.text(2).equalsIgnoreCase("TYPE")) {
      if (!TYPES.contains(call.keyword(3))) {
        return unknownType(call.text(3));
      }
      shown = shown.stream().filter(each -> each.type().equals(call.keyword(3))).toList();
    } else if (call.size() > 3 && call.text(2).equalsIgnoreCase("ID")) {
      Set<String> ids = call.from(3).stream().map(Request::text).collect(Collectors.toSet());
      if (!ids.stream().allMatch(id -> id.matches("[0-9]{1,18}"))) {
        return Reply.error("ERR Invalid client ID");
      }
      shown = shown.stream().filter(each -> ids.contains(Long.toString(each.id()))).toList();
    } else if (call.size() > 2) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    String lines = shown.stream().map(ClientState::describe).collect(Collectors.joining());
    return to -> to.text(lines);
  }

  private static Reply unknownType(String type) {
    return Reply.error("ERR Unknown client type '" + type + "'");
  }

  private Reply kill(Request.Call call, ClientState caller) {
    List<ClientState> selected = new ArrayList<>(clients.all());
    if (call.size() == 3) {
      selected.removeIf(each -> !each.address().equals(call.text(2)));
      selected.forEach(ClientState::close);
      return selected.isEmpty() ? Reply.error("ERR No such client") : Reply.OK;
    }
    if (call.size() == 2 || call.size() % 2 == 1) {
      return Reply.error(
          call.size() == 2 ? ErrorMessages.wrongArity("client|kill") : ErrorMessages.SYNTAX);
    }
    String skipsCaller = "yes";
    for (int i = 2; i < call.size(); i += 2) {
      String value = call.keyword(i + 1);
      switch (call.keyword(i)) {
        case "id" -> {
          long id = call.integer(i + 1).orElse(0);
          if (id < 1) {
            return Reply.error("ERR client-id should be greater than 0");
          }
          selected.removeIf(each -> each.id() != id);
        }
        case "type" -> {
          if (!TYPES.contains(value)) {
            return unknownType(call.text(i + 1));
          }
          selected.removeIf(each -> !each.type().equals(value));
        }
        case "addr" -> selected.removeIf(each -> !each.address().equals(value));
        case "laddr" -> selected.removeIf(each -> !each.localAddress().equals(value));
        case "skipme" -> skipsCaller = value;
        default -> {
          return Reply.error(ErrorMessages.SYNTAX);
        }
      }
    }
    if (skipsCaller.equals("yes")) {
      selected.remove(caller);
    } else if (!skipsCaller.equals("no")) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    selected.forEach(ClientState::close);
    return Reply.number(selected.size());
  }
}
