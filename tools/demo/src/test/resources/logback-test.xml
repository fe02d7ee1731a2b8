<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Several Armeria servers in one virtual machine share a meter registry, and it complains. -->
  <logger name="io.micrometer" level="ERROR"/>
  <!-- Its test has orders fail on purpose. -->
  <logger name="io.holdfast.examples.gateway.OrderIntake" level="OFF"/>
  <root level="WARN"><appender-ref ref="stdout"/></root>
</configuration>
