<configuration>
  <!-- One JSON object per line on stderr; stdout belongs to the commands. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="io.holdfast.runtime.process.JsonLines"/>
  </appender>
  <logger name="com.linecorp.armeria" level="WARN"/>
  <!-- These only warn about the renamed copy of Netty in Ratis, and about Reactor, which the demo's Redis client needs. -->
  <logger name="com.linecorp.armeria.common.Flags" level="ERROR"/>
  <logger name="com.linecorp.armeria.common.CommonPools" level="ERROR"/>
  <!-- It logs credentials and every reconnection attempt. The discovery module reports its failures. -->
  <logger name="com.alibaba.nacos" level="OFF"/>
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="org.apache.ratis" level="WARN"/>
  <!-- jetcd warns about every failed attempt. Its callers report an outage once. -->
  <logger name="io.etcd.jetcd" level="ERROR"/>
  <!-- Its pools are short-lived in commands, and it reports each of their steps. -->
  <logger name="com.zaxxer.hikari" level="WARN" />
  <!-- Independent of HOLDFAST_LOG_LEVEL. -->
  <logger name="audit" level="INFO"/>
  <logger name="io.holdfast.runtime.trace.PhaseLog" level="${HOLDFAST_TRANSACTION_LOG_LEVEL:-INHERITED}"/>
  <root level="${HOLDFAST_LOG_LEVEL:-INFO}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
