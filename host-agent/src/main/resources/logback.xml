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
  <!-- The log may lie on a disk that hangs. Nobody waits for it: lines that have no room are lost. -->
  <appender name="patient" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>2000</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <maxFlushTime>400</maxFlushTime>
    <appender-ref ref="console"/>
  </appender>
  <logger name="com.hazelcast" level="WARN"/>
  <!-- When a host fails, these repeat with stack traces what the agent says itself. No decision rests on them. -->
  <logger name="com.hazelcast.spi.impl.operationservice" level="ERROR"/>
  <logger name="com.hazelcast.spi.impl.operationexecutor.slowoperationdetector" level="ERROR"/>
  <logger name="com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager" level="ERROR"/>
  <logger name="com.hazelcast.internal.partition" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="net.schmizz" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="patient"/>
  </root>
</configuration>
