/** The reader of every YAML file that people write: agent, coordinator, cell and scenario files. */
@NullMarked
package io.quorumfence.yaml;

import org.jspecify.annotations.NullMarked;
