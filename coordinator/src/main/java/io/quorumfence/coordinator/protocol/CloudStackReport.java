package io.quorumfence.coordinator.protocol;

import java.util.List;

/** {@code GET /v1/cloudstack}: the checks by which {@code qf cloudstack} shows what would hinder a restart there. */
public record CloudStackReport(List<CellFindings> cells) {
    public record CellFindings(String cell, List<CheckResult> findings) {}

    /**
     * One finding, in the doctor's form.
     *
     * @param level OK, NOTE, WARN or FAIL
     */
    public record CheckResult(String level, String check, String text, String remedy) {}
}
