package io.quorumfence.agent.config;

import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.YamlSection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The sections {@code power} and {@code ladder}: which fence devices there are, and which fencing methods are tried
 * when.
 */
record PowerSection(FenceLadder ladder, AgentConfig.Power power) {
    private static final Pattern AGENT = Pattern.compile("fence_[a-z0-9_]{1,40}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");
    private static final Pattern VALUE = Pattern.compile("[^\\p{Cntrl}]{0,1024}");
    private static final Pattern SECRET = Pattern.compile(".*(passw|secret|token|community|hexadecimal_kg).*");
    /** What would change what is asked, or write down what is secret. */
    private static final List<String> OURS =
            List.of("action", "option", "verbose", "verbose_level", "debug", "debug_file", "quiet", "delay", "version");

    /** Their "off" is a revoked reservation, a closed port or a message. Metadata reveals others at run time. */
    private static final Set<String> NOT_POWER = Set.of(
            "fence_sbd",
            "fence_scsi",
            "fence_mpath",
            "fence_brocade",
            "fence_cisco_mds",
            "fence_ifmib",
            "fence_sanbox2",
            "fence_compute",
            "fence_evacuate");

    /** The section {@code power}, and whether the site has set its {@code flight}. */
    private record Devices(AgentConfig.Power power, boolean flightIsSet, boolean switchOn) {
        FenceLadder.Methods methods(HostId host, FenceLadder.Span shell, FenceLadder.Span powered) {
            List<List<PowerDevice>> levels = power.levels().getOrDefault(host, List.of());
            // IPMI reports the chassis power that the BMC measures. A BMC may derive Redfish's state from software.
            boolean exact = !flightIsSet
                    && !levels.isEmpty()
                    && levels.stream().flatMap(List::stream).allMatch(PowerDevice::isIpmilan);
            return new FenceLadder.Methods(!levels.isEmpty(), shell, powered, exact, switchOn);
        }
    }

    private static final int LEVELS_MAX = 4;
    private static final int DEVICES_MAX = 8;
    /** A management controller answers an off and acts on it up to a few seconds later. */
    private static final Duration FLIGHT = Duration.ofSeconds(5);

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    static PowerSection read(YamlSection top, List<HostId> members, Duration flight, ProfileSection own) {
        Devices devices = top.in(
                "power", s -> new Devices(power(s, members, flight), s.has("flight"), s.flag("switchOn", false)));
        FenceLadder ladder = top.in("ladder", s -> ladder(s, members, devices, own));
        return new PowerSection(ladder, devices.power());
    }

    private static AgentConfig.Power power(YamlSection s, List<HostId> members, Duration flight) {
        Path agents = s.absolute("agents", Path.of("/usr/sbin"));
        Duration own =
                s.duration("flight", flight.compareTo(FLIGHT) > 0 ? flight : FLIGHT, Duration.ofMillis(100), MINUTE);
        if (own.compareTo(flight) < 0) {
            throw s.wrong(
                    "flight",
                    "must be at least flight, which is " + io.quorumfence.config.DurationText.of(flight)
                            + ": a host's last writes may land that long after it loses power");
        }
        Duration timeout = s.duration("timeout", Duration.ofSeconds(8), SECOND, MINUTE);
        Duration check = s.duration("check", MINUTE, Duration.ofSeconds(10), HOUR);
        Map<HostId, List<List<PowerDevice>>> levels = new LinkedHashMap<>();
        if (s.has("hosts")) {
            s.list("hosts", one -> {
                HostId host = member(one, members);
                if (levels.put(host, levels(one)) != null) {
                    throw one.wrong("host", "'" + host + "' is listed twice");
                }
                onlyItsOwn(one, host, levels);
                return host;
            });
        }
        return new AgentConfig.Power(agents, own, timeout, check, levels);
    }

    /** A device that two hosts name would say of one what is true of the other. */
    private static void onlyItsOwn(YamlSection s, HostId host, Map<HostId, List<List<PowerDevice>>> levels) {
        Map<List<Object>, HostId> owners = new HashMap<>();
        levels.forEach((owner, all) -> all.forEach(level -> level.forEach(device -> {
            HostId other = owners.putIfAbsent(List.of(device.agent(), device.parameters()), owner);
            if (other != null) {
                throw s.wrong(
                        "levels",
                        device.agent() + " with the same parameters is listed twice, "
                                + (other.equals(owner) ? "both under " + host : "under " + other + " and " + owner)
                                + "; each device or outlet belongs to one host");
            }
        })));
    }

    private static HostId member(YamlSection s, List<HostId> members) {
        HostId host = s.need("host", HostId::new);
        if (!members.contains(host)) {
            throw s.wrong("host", "'" + host + "' is not among members, which are " + members);
        }
        return host;
    }

    private static List<List<PowerDevice>> levels(YamlSection s) {
        List<List<PowerDevice>> levels = s.list("levels", level -> {
            List<PowerDevice> devices = level.list("devices", PowerSection::device);
            return within(level, "devices", devices, DEVICES_MAX);
        });
        return within(s, "levels", levels, LEVELS_MAX);
    }

    private static <T> List<T> within(YamlSection s, String key, List<T> list, int most) {
        if (list.isEmpty() || list.size() > most) {
            throw s.wrong(key, list.size() + " entries, must be 1 to " + most);
        }
        return list;
    }

    private static PowerDevice device(YamlSection s) {
        String agent = s.needText("agent");
        if (!AGENT.matcher(agent).matches()) {
            throw s.wrong("agent", "'" + agent + "' must be the name of a fence agent, as fence_ipmilan");
        }
        if (NOT_POWER.contains(agent)) {
            throw s.wrong(
                    "agent",
                    agent + " reports off while the host may still run its VMs; use an agent that switches power,"
                            + " such as fence_ipmilan or fence_redfish");
        }
        Map<String, String> parameters = s.has("parameters") ? s.map("parameters", name -> name) : Map.of();
        parameters.forEach((name, value) -> parameter(s, name, value));
        Optional<Path> file = s.absolute("passwordFile");
        List<String> command = s.command("passwordCommand", List.of());
        if (file.isPresent() && !command.isEmpty()) {
            throw s.wrong("passwordCommand", "cannot be combined with passwordFile");
        }
        String name = s.text("passwordName", "password");
        if (!NAME.matcher(name).matches() || canonical(name).equals("missing_as_off")) {
            throw s.wrong("passwordName", "'" + name + "' is not a parameter name");
        }
        return new PowerDevice(agent, parameters, name, file, command);
    }

    /** Fence agents read a dash in a name as an underscore. */
    private static String canonical(String name) {
        return name.replace('-', '_').toLowerCase(Locale.ROOT);
    }

    private static void parameter(YamlSection s, String spelled, String value) {
        String key = "parameters." + spelled;
        String name = canonical(spelled);
        if (!NAME.matcher(name).matches() || !VALUE.matcher(value).matches()) {
            throw s.wrong(key, "names are letters, digits, '_' and '-', values one line of at most 1024 characters");
        }
        if (OURS.contains(name)) {
            throw s.wrong(key, "is set by the agent; leave it out");
        }
        if (SECRET.matcher(name).matches() && !name.endsWith("_script")) {
            throw s.wrong(key, "is a secret; put it into a file and name that with passwordFile and passwordName");
        }
        // Fence agents only ask whether the option is present, so even 0 switches it on.
        if (name.equals("missing_as_off")) {
            throw s.wrong(key, "must be left out: a device that reports an unknown plug as off proves nothing");
        }
        if (name.equals("method") && !value.equals("onoff")) {
            throw s.wrong(key, "must be onoff: a device that switches back on by itself proves nothing");
        }
    }

    private static FenceLadder ladder(YamlSection s, List<HostId> members, Devices devices, ProfileSection own) {
        FenceLadder.Span shell = span(s, "siblingSsh", own);
        FenceLadder.Span powered = span(s, "power", own);
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        members.forEach(host -> methods.put(host, devices.methods(host, shell, powered)));
        if (s.has("hosts")) {
            s.list("hosts", one -> {
                HostId host = member(one, members);
                methods.put(host, devices.methods(host, span(one, "siblingSsh", shell), span(one, "power", powered)));
                return host;
            });
        }
        return new FenceLadder(
                methods, devices.power().flight(), devices.power().timeout());
    }

    /** The cell's, or the profile's. */
    private static FenceLadder.Span span(YamlSection s, String key, ProfileSection own) {
        return s.in(
                key,
                method -> new FenceLadder.Span(
                        own.over(method, "after", method.duration("after", Duration.ZERO, Duration.ZERO, HOUR)),
                        own.over(method, "atMost", method.duration("atMost", Duration.ZERO, Duration.ZERO, HOUR))));
    }

    private static FenceLadder.Span span(YamlSection s, String key, FenceLadder.Span preset) {
        return s.in(
                key,
                method -> new FenceLadder.Span(
                        method.duration("after", preset.after(), Duration.ZERO, HOUR),
                        method.duration("atMost", preset.atMost(), Duration.ZERO, HOUR)));
    }
}
