/** What the running agent reports: metrics, the journal, syslog lines and status pages. */
@NullMarked
package io.quorumfence.agent.telemetry;

import org.jspecify.annotations.NullMarked;
