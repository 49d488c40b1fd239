package io.quorumfence.packages;

import io.quorumfence.lab.ground.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The commands of a page of the manual, as they stand there. */
final class Guide {

    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# on (every host|kvm\\d)[^\n]*\n(.*?)```");

    /** @param where a host's name, or "every host" */
    record Block(String where, String script) {}

    private Guide() {}

    /** @param settings lines for the page's cell file, in place of its line about recovery */
    static List<Block> blocks(String path, String settings) throws IOException {
        return BLOCK.matcher(page(path).replaceFirst("(?m)^recovery: .*\n", SystemdCell.AGENT + settings))
                .results()
                .map(found -> new Block(found.group(1), found.group(2)))
                .toList();
    }

    static void follow(List<Block> blocks, SystemdCell cell) {
        for (Block block : blocks) {
            for (SystemdHost host : cell.hosts()) {
                if (List.of("every host", host.name()).contains(block.where())) {
                    host.run(block.script());
                    if (block.script().contains("systemctl restart")) {
                        host.run("qf-agent cell await");
                        cell.awaitHealthy();
                    }
                }
            }
        }
    }

    static String page(String path) throws IOException {
        return Files.readString(Checkout.find().home().resolve(path));
    }
}
