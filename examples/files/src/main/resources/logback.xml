<configuration>
  <!-- The log goes to standard error, because results go to standard output. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>

  <logger name="io.netty" level="WARN"/>
  <logger name="io.github.skywalker.audit" level="INFO"/>
  <root level="${LOG_LEVEL:-WARN}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
