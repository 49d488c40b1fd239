package io.quorumfence.model.message;

import io.quorumfence.model.VmId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of VMs, as far as they are known. Cores write UUIDs, so that no text of theirs changes when a name becomes
 * known; whoever shows the text puts the names in. Never blocks; any thread.
 */
public interface VmNames {

    /** A UUID that stands alone, and not as part of a path or a request id. */
    Pattern UUID = Pattern.compile("(?<![\\w/.:=-])" + VmId.FORM + "(?![\\w/-]|\\.\\w)");

    Optional<String> of(VmId vm);

    /** The text with the name of each known VM in place of its UUID. */
    default String in(String text) {
        return UUID.matcher(text)
                .replaceAll(uuid ->
                        Matcher.quoteReplacement(of(VmId.of(uuid.group())).orElse(uuid.group())));
    }
}
