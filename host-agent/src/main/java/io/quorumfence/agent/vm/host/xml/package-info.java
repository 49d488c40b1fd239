/** Reads and edits a domain's XML. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.host.xml;

import org.jspecify.annotations.NullMarked;
