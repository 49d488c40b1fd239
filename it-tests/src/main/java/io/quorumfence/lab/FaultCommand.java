package io.quorumfence.lab;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.scenario.SingleStep;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf lab fault}: applies one scenario step to a lab that is up. */
@Command(
        name = "fault",
        description = "Apply one step of docs/internals/scenarios.md to a lab that is up.",
        footer = {
            "%nExamples:",
            "  qf lab fault power-off h1",
            "  qf lab fault lose-packets h1,h2 percent=30 planes=management",
            "  qf lab fault slow '{host: all, storage: s1, by: 20ms, tail: 3s}'",
            "  qf lab fault heal all"
        },
        mixinStandardHelpOptions = true)
final class FaultCommand implements Callable<Integer> {
    @Option(names = "--lab", description = "Which lab (default: the only one).")
    private String name = "";

    @Parameters(index = "0", paramLabel = "VERB", description = "power-off, cut, hang, heal, mend, ...")
    private String verb = "";

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description = "A host and KEY=VALUE words, or the step's value in YAML.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() {
        try (Lab lab = Labs.open(Checkout.find(), Labs.choose(name))) {
            SingleStep step = new SingleStep(verb, arguments, lab.plan());
            try {
                step.play(lab);
            } catch (LabException e) {
                System.err.println("qf: " + e.getMessage());
                return 1;
            }
            System.out.println("applied " + step.text());
            return 0;
        }
    }
}
