package io.quorumfence.tla;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who reads a trace of the model finds its steps in the core by their names. */
class ActionNamesTest {
    /** What no core sees or does: it happens to machines, guests, the keeper, storages and inside of the register. */
    private static final Set<String> OUTSIDE = Set.of(
            "PowerLost",
            "HostBoots",
            "HostReset",
            "PowerLanded",
            "VmStarted",
            "VmStopped",
            "VmMoved",
            "VmsHangAgain",
            "DiskAttached",
            "DiskUsed",
            "EntryAdded",
            "MapLands",
            "MigrationBegins",
            "MigrationBreaks",
            "SourcePaused",
            "MemorySent",
            "TargetRan",
            "TargetEnded",
            "FinishAnswered",
            "SourceKilled",
            "FinishTaken",
            "FinishLost",
            "SourceEnded",
            "SourceLost",
            "JobDropped",
            "ArrivalDropped",
            "OutcomeNoted",
            "HeldGuestResumed",
            "WordSent",
            "WordLost",
            "ReadWriters",
            "AskWriters",
            "WritersAnswered",
            "PauseOrResume",
            "KeeperPolled",
            "TargetDiscarded",
            "DefinitionStored",
            "DefinitionEdited",
            "DefinitionChosen",
            "VmUndefined",
            "HostErased",
            "HostBackedUp",
            "HostRestored",
            "PowerSwitched",
            "DefinitionScanned",
            "RowsLand",
            "TombstonesDropped",
            "TicketExpires",
            "KeeperChecked",
            "KeeperFed",
            "KeeperKilled",
            "KeeperReplaced",
            "TimeoutsTried",
            "SpareStarted",
            "SpareKilled",
            "AgentLaunched",
            "AgentEnded",
            "LockTaken",
            "StandInLooked",
            "StandInNoted",
            "StandInLookedAgain",
            "StandInSent",
            "StandInGaveUp",
            "StandInTimed",
            "StandInMarked",
            "StandInLocked",
            "StandInListed",
            "StandInPromised",
            "StandInEnded",
            "BeatLands",
            "SealLands",
            "BeatCopied",
            "StorageFilled",
            "CommandEnded",
            "IntentShared",
            "IntentReported",
            "IntentAccepted",
            "IntentWithdrawn",
            "StartBegins",
            "OwnerActs",
            "OrderGiven",
            "OrderTaken",
            "OrderCancelled",
            "ProofsDropped",
            "LateMailLands",
            "WriteHangs",
            "SendTurn",
            "LateWriteLands",
            "StorageRestored",
            "Proposed",
            "PhaseOneDone",
            "PhaseTwoBegun",
            "Decided");

    private static final Path SPECS = Path.of("src", "test", "tla");
    private static final Pattern NEXT = Pattern.compile("\nNext ==(.*?)\nSpec ==", Pattern.DOTALL);
    private static final Pattern ACTION = Pattern.compile("(?:\\\\/|:|==)\\s+([A-Z][A-Za-z]+)");

    @Test
    void anActionIsCalledAsInTheCore() throws IOException {
        Set<String> core = Stream.of(JournalEvent.class, Command.class, Observation.class)
                .flatMap(ActionNamesTest::records)
                .collect(Collectors.toSet());
        Set<String> others = new TreeSet<>(actions());
        assertThat(others).hasSizeGreaterThan(40);
        others.removeAll(core);
        assertThat(others).containsExactlyInAnyOrderElementsOf(OUTSIDE);
    }

    private static Stream<String> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ActionNamesTest::records)
                : Stream.of(type.getSimpleName());
    }

    /** The names that the next-state relations of all specifications are made of. */
    private static Set<String> actions() throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.list(SPECS)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".tla")).toList()) {
                Matcher next = NEXT.matcher(Files.readString(file));
                assertThat(next.find()).as("%s has a next-state relation", file).isTrue();
                Matcher action = ACTION.matcher(next.group(1));
                while (action.find()) {
                    found.add(action.group(1));
                }
            }
        }
        return found;
    }
}
