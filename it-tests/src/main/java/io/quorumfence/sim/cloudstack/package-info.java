/** A test server for CloudStack's API, written from its source. The guide names the commits. */
@NullMarked
package io.quorumfence.sim.cloudstack;

import org.jspecify.annotations.NullMarked;
