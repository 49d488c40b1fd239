package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import java.util.function.UnaryOperator;

/**
 * Lets the set-up commands check and replace the agent.yaml or coordinator.yaml of one host over ssh. A copy of what
 * {@code qf} last wrote lies beside the file, so that an edit on the host can be noticed.
 *
 * @param service agent or coordinator
 */
record ConfigFile(RemoteShell shell, CellFile.Host host, String service) {
    private static final String CHECK_COORDINATOR = "lib=/usr/share/quorumfence/coordinator\n"
            + "/usr/libexec/quorumfence/qf-coordinator-java -XX:TieredStopAtLevel=1"
            + " -cp \"$lib/coordinator.jar:$lib/lib/*\" io.quorumfence.coordinator.app.CoordinatorMain";

    private static final String CHECK = """
            config=%s
            trap 'rm -f $config.new' EXIT
            %s --check --config $config.new
            """;
    private static final String REPLACE = """
            chown --reference=$config $config.new
            chmod --reference=$config $config.new
            cp -p $config $config.%s
            %s
            mv $config.new "$(readlink -f $config)"
            """;

    private String path() {
        return GeneratedFiles.ETC + service + ".yaml";
    }

    private String copyPath() {
        return GeneratedFiles.ETC + ".applied/" + service + ".yaml";
    }

    String read() {
        return shell.read(host, path());
    }

    /** Whether a text has comments of an operator, which a rewrite loses. */
    static boolean hasComments(String text) {
        return text.lines()
                .filter(line -> !line.contains(GeneratedFiles.EXAMPLES))
                .anyMatch(line -> line.matches("(.*\\s)?#.*"));
    }

    /** Changes the file as it is now, and its copy in the same way. */
    void edit(UnaryOperator<Settings> change) {
        String text = read();
        Settings present = Settings.parse(text)
                .orElseThrow(() -> new StartException(host.id() + ": " + path() + " is not valid YAML"));
        if (!present.differences(change.apply(present)).isEmpty()) {
            replace(text, change.apply(present), hasComments(text));
        }
        Settings.parse(shell.read(host, copyPath())).map(change).ifPresent(this::record);
    }

    /**
     * Replaces the file, unless it has changed since it was read or the host's program refuses the new one. The
     * same change by another command is no conflict: the last script of a killed command can end that late.
     *
     * @param edited the old file stays as {@code .edited}, which the next change does not replace, not as {@code .old}
     */
    void replace(String before, Settings wanted, boolean edited) {
        String text = GeneratedFiles.dump(service, wanted.tree());
        String present = read();
        if (present.equals(before)) {
            write(text, edited ? "edited" : "old");
        } else if (!present.equals(text)) {
            throw new StartException(host.id() + ": " + path() + " has changed meanwhile");
        }
    }

    /** Changes the text of the file and of its copy, so that comments stay. */
    void editText(UnaryOperator<String> change) {
        String text = read();
        if (!change.apply(text).equals(text)) {
            write(change.apply(text), "old");
        }
        String copy = shell.read(host, copyPath());
        if (!copy.isEmpty()) {
            shell.run(host, recording(change.apply(copy)));
        }
    }

    private void write(String text, String suffix) {
        shell.run(host, checking(text) + REPLACE.formatted(suffix, restartDue(service)));
    }

    /** A script that fails if the host's program refuses this text. */
    String checking(String text) {
        String check = service.equals("agent") ? "qf-agent" : CHECK_COORDINATOR;
        return Scripts.replace(path() + ".new", "600", text) + CHECK.formatted(path(), check);
    }

    void record(Settings written) {
        shell.run(host, recording(GeneratedFiles.dump(service, written.tree())));
    }

    /** A script that notes this text as the one that {@code qf} has written. */
    String recording(String text) {
        return Scripts.replace(copyPath(), "600", text);
    }

    /** A script that notes that the service must restart. It comes before the change that needs this. */
    static String restartDue(String service) {
        return "touch " + SurveyedHost.RESTART_DUE + service + "\n";
    }

    static String restartDone(String service) {
        return "rm -f " + SurveyedHost.RESTART_DUE + service + "\n";
    }
}
