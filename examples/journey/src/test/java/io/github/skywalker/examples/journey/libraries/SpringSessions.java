package io.github.skywalker.examples.journey.libraries;

import io.github.skywalker.examples.journey.server.Conditions;
import io.lettuce.core.ClientOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionDestroyedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** Two applications with Spring Session, each on its own server. The second reads all sessions. */
final class SpringSessions implements Submitter.Library, AutoCloseable {
  private static final String USER = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

  @EnableRedisHttpSession(redisNamespace = "plain")
  static class Plain {}

  /** At its start, it turns on keyspace notifications with CONFIG SET. */
  @EnableRedisIndexedHttpSession(redisNamespace = "indexed")
  static class Indexed {}

  private final Map<Integer, AnnotationConfigApplicationContext> applications = new HashMap<>();
  private final SessionRepository<?> reader;
  private final Map<Long, String> ids = new ConcurrentHashMap<>();
  private final Map<String, Class<?>> lastEvents = new ConcurrentHashMap<>();

  SpringSessions(Class<?> configuration, int firstPort, int secondPort) {
    for (int port : List.of(firstPort, secondPort)) {
      AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
      application.registerBean(LettuceConnectionFactory.class, () -> connections(port));
      application.register(configuration);
      application.refresh();
      applications.put(port, application);
    }
    reader = applications.get(secondPort).getBean(SessionRepository.class);
    ApplicationListener<ApplicationEvent> listener =
        event -> {
          if (event instanceof SessionDestroyedEvent destroyed) {
            lastEvents.put(destroyed.getSessionId(), destroyed.getClass());
          }
        };
    applications.get(secondPort).addApplicationListener(listener);
  }

  /** Without automatic reconnection, a request to a killed server fails at once. */
  private static LettuceConnectionFactory connections(int port) {
    return new LettuceConnectionFactory(
        new RedisStandaloneConfiguration(RunningCluster.HOST, port),
        LettuceClientConfiguration.builder()
            .clientOptions(ClientOptions.builder().autoReconnect(false).build())
            .build());
  }

  @Override
  public void submit(int port, long number) {
    SessionRepository<?> sessions = applications.get(port).getBean(SessionRepository.class);
    ids.put(number, logIn(sessions, "user" + number, Duration.ofHours(1)));
  }

  /**
   * Stores an anonymous session, and then gives it a user and a new id, as Spring Security does.
   */
  private static <S extends Session> String logIn(
      SessionRepository<S> sessions, String user, Duration life) {
    S anonymous = sessions.createSession();
    sessions.save(anonymous);
    S session = sessions.findById(anonymous.getId());
    session.changeSessionId();
    session.setAttribute(USER, user);
    session.setMaxInactiveInterval(life);
    sessions.save(session);
    return session.getId();
  }

  @Override
  public boolean isDone(long number) {
    Session session = reader.findById(ids.get(number));
    String user = "user" + number;
    return session != null
        && user.equals(session.getAttribute(USER))
        && (!(reader instanceof FindByIndexNameSessionRepository<?> indexed)
            || indexed.findByPrincipalName(user).containsKey(session.getId()));
  }

  /** Checks that an indexed application learns of a logout and of an expiry. */
  void awaitEvents() throws Exception {
    String expiring = logIn(reader, "idle", Duration.ofSeconds(1));
    String leaving = logIn(reader, "leaving", Duration.ofHours(1));
    reader.deleteById(leaving);
    Conditions.await("a logout", () -> lastEvents.get(leaving) == SessionDeletedEvent.class);
    Conditions.await("an expiry", () -> lastEvents.get(expiring) == SessionExpiredEvent.class);
  }

  @Override
  public List<String> complaints() {
    return List.of();
  }

  @Override
  public void close() {
    applications.values().forEach(AnnotationConfigApplicationContext::close);
  }
}
