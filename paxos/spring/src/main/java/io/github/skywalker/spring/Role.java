package io.github.skywalker.spring;

import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The conditions that select the beans of a node or those of a client. */
final class Role {
  private Role() {}

  static boolean isClient(Environment environment) {
    Binder binder = Binder.get(environment);
    List<String> join =
        binder.bind("skywalker.join", Bindable.listOf(String.class)).orElseGet(List::of);
    return binder.bind("skywalker.client", Boolean.class).orElseGet(() -> false)
        && !join.isEmpty()
        && !join.equals(Setup.ALONE);
  }

  /** Refuses a start in another role than the one for which AOT processing has selected beans. */
  static void require(boolean hasClientBeans, Environment environment) {
    if (isClient(environment) != hasClientBeans) {
      throw Property.invalid(
          "client",
          environment.getProperty("skywalker.client"),
          "AOT processing has built this application as a "
              + (hasClientBeans ? "client" : "node")
              + ". Set skywalker.client and skywalker.join in the build as at the start.");
    }
  }

  static final class IsClient implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return isClient(context.getEnvironment());
    }
  }

  static final class IsNode implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !isClient(context.getEnvironment());
    }
  }
}
