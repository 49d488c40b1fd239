/** Tests of what a lab run reports. */
@NullMarked
package io.quorumfence.lab.report;

import org.jspecify.annotations.NullMarked;
