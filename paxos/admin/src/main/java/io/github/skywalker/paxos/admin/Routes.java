package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.FORBIDDEN;
import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.METHOD_NOT_ALLOWED;
import static io.netty.handler.codec.http.HttpResponseStatus.MISDIRECTED_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.UNAUTHORIZED;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.metrics.NodeMetrics;
import io.github.skywalker.paxos.admin.Tokens.Given;
import io.github.skywalker.paxos.admin.http.RequestGuard;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of browsers, monitoring systems and probes. Thread: the one of the server.
 */
final class Routes {

  private static final Logger log = LoggerFactory.getLogger(Routes.class);

  private static final String OPERATIONS = "/operations/";
  private static final String BACKUP = "/backup/";
  private static final String IMPORT = "/import/step";
  private static final String EVENTS = "/feed/events";
  private static final String LEADERS = "/leaders";
  private static final String CHECK = "/actions/check";

  /**
   * It tells only a number, under any name: the proxy of Kubernetes sends that of its API server.
   */
  private static final String DISPUTES = "/health/disputes";

  private static final String HOLDERS = "/holders";

  /** The addresses that need no token. The table of operations is the same for all clusters. */
  private static final Set<String> OPEN =
      Set.of(
          "/health/live",
          "/health/ready",
          "/health/fit",
          "/health/stoppable",
          DISPUTES,
          "/operations");

  /** The number of groups on one page of the table. */
  static final int PAGE = 20;

  private final Node node;
  private final RequestGuard guard;
  private final Tokens tokens;
  private final AuditLog audit;
  private final ClusterWatch watch;
  private final Probes probes;
  private final OperationRoutes operations;
  private final BackupRoutes backups;
  private final EventRoute events;
  private final NodeMetrics ofNode;
  private final PrometheusMeterRegistry metrics =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** The files of the page, by their paths. */
  private final Map<String, Response> files;

  Routes(Node node, RequestGuard guard, Tokens tokens, ClusterWatch watch) throws IOException {
    this.node = node;
    this.guard = guard;
    this.tokens = tokens;
    this.audit = new AuditLog(node.self().nodeId(), System::nanoTime);
    this.watch = watch;
    this.probes = new Probes(node);
    this.operations = new OperationRoutes(node);
    this.backups = new BackupRoutes(node);
    this.events = new EventRoute(node);
    this.files =
        Map.of(
            "/",
            file("admin.html", "text/html; charset=utf-8"),
            "/admin.css",
            file("admin.css", "text/css; charset=utf-8"),
            "/admin.js",
            file("admin.js", "text/javascript; charset=utf-8"),
            "/chart.js",
            file("chart.js", "text/javascript; charset=utf-8"),
            "/layout.js",
            file("layout.js", "text/javascript; charset=utf-8"),
            "/holders.js",
            file("holders.js", "text/javascript; charset=utf-8"),
            "/data.js",
            file("data.js", "text/javascript; charset=utf-8"),
            "/data.css",
            file("data.css", "text/css; charset=utf-8"),
            "/icon.svg",
            file("icon.svg", "image/svg+xml"));
    this.ofNode = new NodeMetrics(node);
    ofNode.bindTo(metrics);
  }

  /** Stops to count the requests of the node. Thread: any. */
  void close() {
    ofNode.close();
  }

  private static Response file(String name, String type) throws IOException {
    try (InputStream in = Routes.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new FileNotFoundException(name + " is missing in the package of " + Routes.class);
      }
      return new Response(OK, type, in.readAllBytes());
    }
  }

  /** Whether a request may bring files or long keys. Only a caller with the token may. */
  boolean mayBeLarge(HttpRequest request) {
    return (request.uri().equals(IMPORT) || request.uri().startsWith(DataRoutes.PREFIX))
        && tokens.check(request.headers()) == Given.FULL;
  }

  /**
   * Returns the answer to a request. The future never fails, and completes on the server's thread.
   */
  CompletableFuture<Response> answer(FullHttpRequest request, String caller, Executor thread) {
    Given given = tokens.check(request.headers());
    HttpHeaders headers = request.headers();
    String uri = request.uri();
    UnaryOperator<String> exceptions =
        given == Given.FULL ? MachineExceptions::show : MachineExceptions::hide;
    return answer(request, caller, given)
        .thenApplyAsync(
            response ->
                isRevoked(given, headers)
                    ? refusal(
                        uri,
                        UNAUTHORIZED,
                        "The token was replaced or deleted while the request ran. A change may have"
                            + " taken effect.")
                    : response.withTexts(exceptions),
            thread);
  }

  private boolean isRevoked(Given given, HttpHeaders headers) {
    return (given == Given.FULL || given == Given.READ_ONLY) && tokens.check(headers) != given;
  }

  private CompletableFuture<Response> answer(FullHttpRequest request, String caller, Given given) {
    try {
      return route(request, caller, given).exceptionally(Routes::failed);
    } catch (IllegalArgumentException malformed) {
      return refuse(request, BAD_REQUEST, String.valueOf(malformed.getMessage()));
    } catch (RuntimeException defect) {
      return done(failed(defect));
    }
  }

  private static Response failed(Throwable failure) {
    Throwable cause = ClusterWatch.cause(failure);
    log.warn("A request to the admin page has failed.", cause);
    return Response.text(INTERNAL_SERVER_ERROR, Request.reason(cause));
  }

  private static CompletableFuture<Response> done(Response response) {
    return CompletableFuture.completedFuture(response);
  }

  private static CompletableFuture<Response> refuse(
      FullHttpRequest request, HttpResponseStatus status, String reason) {
    return done(refusal(request.uri(), status, reason));
  }

  /** Returns a refusal, in JSON at the addresses whose answers are JSON. */
  private static Response refusal(String uri, HttpResponseStatus status, String reason) {
    boolean isJson =
        Stream.of(OPERATIONS, BACKUP, IMPORT, EVENTS, LEADERS, HOLDERS, DataRoutes.PREFIX)
            .anyMatch(uri::startsWith);
    return isJson ? Response.error(status, reason) : Response.text(status, reason);
  }

  private CompletableFuture<Response> route(FullHttpRequest request, String caller, Given given) {
    QueryStringDecoder query = new QueryStringDecoder(request.uri());
    Optional<String> wrongHost = guard.unknownHost(request.headers());
    if (wrongHost.isPresent() && !query.rawPath().equals(DISPUTES)) {
      return refuse(
          request,
          MISDIRECTED_REQUEST,
          "This server is not known as \""
              + wrongHost.get()
              + "\". Use its IP address, or add the name to AdminOptions.withHostNames, the"
              + " option --admin-host-names, or the property skywalker.admin.host-names.");
    }
    String path = query.path();
    Operation operation = null;
    if (path.startsWith(OPERATIONS)) {
      operation = Operations.find(path.substring(OPERATIONS.length())).orElse(null);
      if (operation == null) {
        return refuse(
            request,
            NOT_FOUND,
            "This node has no such operation. /operations lists those that it has.");
      }
    }
    boolean isAction =
        operation == null
            ? path.startsWith("/actions/")
                || path.startsWith(BACKUP)
                || path.startsWith(DataRoutes.PREFIX)
                || path.equals(IMPORT)
                || path.equals(EVENTS)
                || path.equals(HOLDERS)
            : !operation.isReadOnly();
    if (!request.method().equals(isAction ? HttpMethod.POST : HttpMethod.GET)) {
      return refuse(request, METHOD_NOT_ALLOWED, isAction ? "Use POST." : "Use GET.");
    }
    Response file = files.get(path);
    if (file != null) {
      return done(file);
    }
    Optional<String> otherSite = guard.siteRefusal(request.headers());
    if (otherSite.isPresent()) {
      return refuse(request, FORBIDDEN, otherSite.get());
    }
    if (isAction && !tokens.allowsActions()) {
      return refuse(
          request, FORBIDDEN, "Actions are off, because this server was started without a token.");
    }
    boolean isAllowed =
        isAction ? given == Given.FULL : tokens.mayRead(given) || OPEN.contains(path);
    if (given == Given.WRONG || !isAllowed) {
      audit.wrongToken(caller, query);
    }
    if (!isAllowed) {
      return given == Given.READ_ONLY
          ? refuse(request, FORBIDDEN, "This token can only read. Use the token for actions.")
          : refuse(
              request,
              UNAUTHORIZED,
              path.equals(CHECK) || path.equals("/state")
                  ? tokens.explain(given)
                  : "The token is missing or wrong.");
    }
    if (path.startsWith(DataRoutes.PREFIX)) {
      return new DataRoutes(node, audit).answer(request, caller);
    }
    if (isAction) {
      audit.action(caller, query);
    }
    if (operation != null && request.content().isReadable()) {
      return refuse(request, BAD_REQUEST, "The parameters belong in the address, not in the body.");
    }
    if (path.equals(IMPORT)) {
      return backups.importStep(ByteBufUtil.getBytes(request.content()));
    }
    Parameters parameters = new Parameters(query);
    if (operation != null) {
      return operations.run(operation, parameters);
    }
    return isAction ? act(path, parameters) : read(path, parameters, given);
  }

  private CompletableFuture<Response> read(String path, Parameters parameters, Given given) {
    return switch (path) {
      case "/health/live" -> probe("live", probes.live(), given);
      case "/health/ready" -> probe("ready", probes.ready(), given);
      case "/health/fit" -> probe("fit", probes.fit(), given);
      case "/health/stoppable" -> probe("stoppable", probes.stoppable(), given);
      case DISPUTES -> done(probes.disputes());
      case "/metrics" ->
          done(
              new Response(
                  OK,
                  "text/plain; version=0.0.4; charset=utf-8",
                  metrics.scrape().getBytes(StandardCharsets.UTF_8)));
      case "/state" -> done(state(parameters, given));
      case "/groups" -> new GroupsPage(node).answer(parameters, watch.troubledNodes());
      case "/layout" -> LayoutPage.answer(node, parameters);
      case LEADERS -> HolderRoutes.answer(node, parameters, false);
      case "/operations" -> done(OperationRoutes.table());
      default -> done(notFound());
    };
  }

  /**
   * The reasons of a probe name groups and nodes, so a caller that may not read gets the status.
   */
  private CompletableFuture<Response> probe(
      String word, CompletableFuture<Response> result, Given given) {
    return tokens.mayRead(given)
        ? result
        : result
            .exceptionally(Routes::failed)
            .thenApply(Response::status)
            .thenApply(status ->
                Response.text(
                    status,
                    status.equals(OK)
                        ? word
                        : "not " + word + "; a caller with a token gets the reason"));
  }

  private Response state(Parameters parameters, Given given) {
    Map<String, Object> state = new LinkedHashMap<>(watch.state(parameters.longNumber("since")));
    state.put("mayAct", given == Given.FULL);
    return Response.json(state);
  }

  private static Response notFound() {
    return Response.text(
        NOT_FOUND,
        "This server has /, /operations, /metrics, /health/live, /health/ready, /health/fit,"
            + " /health/stoppable and /health/disputes.");
  }

  private CompletableFuture<Response> act(String path, Parameters given) {
    return switch (path) {
      case CHECK -> done(Response.text(OK, "The token is right."));
      case "/actions/transfer" ->
          operations.action("move-master", 0, given.text("group"), given.text("node"));
      case "/actions/balance" -> operations.action("share-masters", 0);
      case "/actions/reset-time" -> operations.action("reset-time", 0);
      case "/actions/checkpoint" ->
          operations.action("checkpoint", given.node(node), given.text("group"));
      case HOLDERS -> HolderRoutes.answer(node, given, true);
      case EVENTS -> events.next(given);
      case "/backup/content" -> backups.content();
      case "/backup/checkpoint" -> backups.checkpoint(given);
      case "/backup/piece" -> backups.piece(given);
      case "/backup/outages" -> backups.outages();
      case "/backup/recover" -> backups.recover(given);
      case "/backup/lost-messages" -> backups.lostMessages();
      default -> done(notFound());
    };
  }
}
