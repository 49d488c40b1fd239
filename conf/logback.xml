<?xml version="1.0" encoding="UTF-8"?>
<!-- The agent's log: one INFO a transition, nothing a beat. The same file as conf/logback.xml, which a test compares. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- The last lines come out before the process ends. -->
  <shutdownHook class="ch.qos.logback.core.hook.DefaultShutdownHook"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0} - %msg%replace( %kvp){'^ $', ''}%n</pattern>
    </encoder>
  </appender>
  <!-- For systemd, whose units set QF_LOG=journal. The journal adds the time, and reads <N> as the priority. -->
  <appender name="journal" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>&lt;%replace(%replace(%replace(%replace(%level){'ERROR', '3'}){'WARN', '4'}){'INFO', '6'}){'DEBUG|TRACE', '7'}&gt;%logger{0} - %replace(%msg){'\R\s*', ' '}%replace( %kvp){'^ $', ''}%n</pattern>
    </encoder>
  </appender>
  <!-- The log may lie on a disk that hangs. Nobody waits for it: lines that have no room are lost. -->
  <appender name="patient" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>2000</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <maxFlushTime>400</maxFlushTime>
    <appender-ref ref="${QF_LOG:-console}"/>
  </appender>
  <!-- When a host fails or restarts, its warnings repeat with stack traces what the agent says itself. -->
  <logger name="com.hazelcast" level="ERROR"/>
  <!-- Hazelcast may answer a lock call twice when a member leaves meanwhile. The caller gets the first answer. -->
  <logger name="com.hazelcast.internal.locksupport.operations.LockOperation" level="OFF"/>
  <!-- It repeats "Connection reset" as an error whenever a peer restarts. The failed call is reported by its caller. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <!-- The same for "Stream reset" when a call is given up. -->
  <logger name="io.vertx.core.http.impl.HttpClientRequestImpl" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="net.schmizz" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="patient"/>
  </root>
</configuration>
