package io.github.skywalker.api;

/** The default of {@link StateMachine#storesOwnState}, which is found once for each class. */
final class OverridesExecutedUpTo extends ClassValue<Boolean> {
  static final OverridesExecutedUpTo BY_CLASS = new OverridesExecutedUpTo();

  private OverridesExecutedUpTo() {}

  @Override
  protected Boolean computeValue(Class<?> type) {
    try {
      return type.getMethod("executedUpTo").getDeclaringClass() != StateMachine.class;
    } catch (NoSuchMethodException renamed) { // An obfuscator may have changed the name.
      return true;
    }
  }
}
