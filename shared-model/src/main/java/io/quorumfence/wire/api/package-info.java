/**
 * The JSON messages between agents and coordinators, defined once for both sides.
 *
 * <p>A record component is a JSON field of the same name, and is required unless it is {@code @Nullable} or
 * {@code @OrEmpty}. Old and new versions run side by side, so every field added to a released message must be one of
 * these. Readers ignore unknown fields in a response and refuse them in a request: leave a new request field out when
 * it is not used.
 */
@NullMarked
package io.quorumfence.wire.api;

import org.jspecify.annotations.NullMarked;
