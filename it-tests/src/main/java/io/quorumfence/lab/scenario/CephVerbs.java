package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Ceph;
import io.quorumfence.lab.ground.Lab;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Steps and conditions for VMs on Ceph. */
final class CephVerbs {
    private CephVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("ceph", CephVerbs::command);
        verbs.put("stop-osd", osd(false));
        verbs.put("start-osd", osd(true));
        verbs.put("stall-qemu", signal("stall-qemu", "STOP"));
        verbs.put("continue-qemu", signal("continue-qemu", "CONT"));
    }

    static void addConditions(Map<String, BiFunction<Yaml, Cast, Condition>> all) {
        all.put("watched", watched("has a watcher", true));
        all.put("not-watched", watched("has no watcher", false));
        all.put("osd-up", osdIs("up", true));
        all.put("osd-down", osdIs("down", false));
        all.put("blocklisted", blocklisted("is on", true));
        all.put("not-blocklisted", blocklisted("is off", false));
    }

    private static Action command(Yaml value, Cast cast) {
        List<String> words = value.items().stream().map(Yaml::text).toList();
        return (stage, step) -> {
            ceph(stage).admin("ceph", words);
            return System.nanoTime();
        };
    }

    private static Verb osd(boolean run) {
        return (value, cast) -> {
            String host = cast.host(value);
            return (stage, step) -> {
                ceph(stage).runOsd(host, run);
                return System.nanoTime();
            };
        };
    }

    private static BiFunction<Yaml, Cast, Condition> osdIs(String word, boolean wanted) {
        return (value, cast) -> {
            String host = cast.host(value);
            return new Condition(
                    "the OSD of " + host + " is " + word, stage -> ceph(stage).isOsdUp(host) == wanted);
        };
    }

    private static Verb signal(String verb, String signal) {
        return (value, cast) -> {
            Keys keys = value.keys(verb);
            String vm = cast.vm(keys.need("vm"));
            String host = cast.host(keys.need("on"));
            keys.end();
            return (stage, step) -> {
                Lab lab = stage.cell().lab();
                lab.box(host)
                        .inside("pkill", "-" + signal, "--pidfile", "/run/libvirt/qemu/" + vm + ".pid")
                        .check("cannot signal the qemu of " + vm + " on " + host);
                return System.nanoTime();
            };
        };
    }

    private static BiFunction<Yaml, Cast, Condition> watched(String words, boolean wanted) {
        return (value, cast) -> {
            String vm = cast.vm(value);
            return new Condition(
                    "the image of " + vm + " " + words, stage -> ceph(stage).hasWatchers(vm) == wanted);
        };
    }

    private static BiFunction<Yaml, Cast, Condition> blocklisted(String words, boolean wanted) {
        return (value, cast) -> {
            String host = cast.host(value);
            return new Condition(
                    host + " " + words + " Ceph's blocklist",
                    stage -> ceph(stage).isBlocklisted(host) == wanted);
        };
    }

    private static Ceph ceph(Stage stage) {
        return stage.cell().lab().ceph();
    }
}
