/**
 * Every alert and every refusal, declared once. To add one, add a constant to the enum of its kind and name its code in
 * the section of the manual that {@link io.quorumfence.model.message.Message#anchor()} gives. Pure.
 */
@NullMarked
package io.quorumfence.model.message;

import org.jspecify.annotations.NullMarked;
