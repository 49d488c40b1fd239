package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What each agent tells of its own host. The coordinator passes these on as they come, so they may have further fields.
 * A host whose agent does not answer has only {@code host}, {@code answers} and {@code trouble}.
 */
public final class HostReports {
    private HostReports() {}

    /** {@code GET /v1/hook}. */
    public record HookPage(List<CellHooks> cells) {}

    /**
     * The hooks of one cell.
     *
     * @param inForce every host answers and enforces
     */
    public record CellHooks(String cell, boolean inForce, List<HostHook> hosts) {}

    @JsonInclude(NON_NULL)
    public record HostHook(
            String host,
            boolean answers,
            @Nullable String trouble,
            @Nullable String mode,
            @Nullable Boolean enforces,
            @Nullable List<String> installed,
            @Nullable Long allowed,
            @Nullable Long refused,
            @Nullable List<HookRefusal> refusals) {}

    public record HookRefusal(
            String vm, @JsonInclude(NON_NULL) @Nullable String vmName, String why, long agoMs) {}

    /** {@code GET /v1/power}. */
    public record PowerPage(List<CellPower> cells) {}

    public record CellPower(String cell, List<HostPower> hosts) {}

    /**
     * One host's checks.
     *
     * @param devices what this host found when it last checked the fence devices of each peer
     */
    @JsonInclude(NON_NULL)
    public record HostPower(
            String host,
            boolean answers,
            @Nullable String trouble,
            @Nullable List<DeviceCheck> devices) {}

    public record DeviceCheck(String host, boolean ok, String power, String detail, long agoMs) {}
}
