<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- What Ratis says about an election, a lost peer or a closed stream is normal in these tests. -->
  <logger name="org.apache.ratis" level="${RATIS_LOG_LEVEL:-OFF}"/>
  <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>
