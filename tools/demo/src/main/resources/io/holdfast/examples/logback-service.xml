<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} %msg%n</pattern></encoder>
  </appender>
  <!-- These only warn about the renamed copy of Netty in Ratis, and about Reactor, which the demo's Redis client needs. -->
  <logger name="com.linecorp.armeria.common.Flags" level="ERROR"/>
  <logger name="com.linecorp.armeria.common.CommonPools" level="ERROR"/>
  <logger name="mall" level="INFO"/>
  <root level="WARN"><appender-ref ref="stdout"/></root>
</configuration>
