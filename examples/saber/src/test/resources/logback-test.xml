<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- ZooKeeper, Curator and Kafka log each fault that a test causes. -->
  <logger name="org.apache" level="${APACHE_LOG_LEVEL:-OFF}"/>
  <logger name="kafka" level="${APACHE_LOG_LEVEL:-OFF}"/>
  <logger name="state.change.logger" level="${APACHE_LOG_LEVEL:-OFF}"/>
  <root level="${LOG_LEVEL:-ERROR}">
    <appender-ref ref="console"/>
  </root>
</configuration>
