/** Draws random lab scenarios from a seed. Pure: the scenario runner plays and judges them. */
@NullMarked
package io.quorumfence.lab.chaos;

import org.jspecify.annotations.NullMarked;
