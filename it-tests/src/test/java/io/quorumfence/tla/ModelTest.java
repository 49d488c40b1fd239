package io.quorumfence.tla;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The model of the protocol holds, and each of its rules is needed: without it TLC finds a violation. */
@Extended
class ModelTest {

    @ParameterizedTest
    @ValueSource(strings = "PermitTwoHosts")
    void holds(String configuration) throws Exception {
        Tlc.Verdict verdict = Tlc.check(configuration);
        System.out.println(configuration + ": " + verdict.states() + " distinct states");
        assertThat(verdict.violated()).as("see %s", verdict.output()).isEqualTo(Tlc.NOTHING);
        assertThat(verdict.states()).as("a space that is not empty").isGreaterThan(1_000);
    }

    /** These have few states. The removed guards show that they reach what they check. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ArrivalCopied",
                "ArrivalAborted",
                "SwitchOverOneVm",
                "WritersTwoHosts",
                "IdleOneHost",
                "CountdownOneHost",
                "CountdownShortLease",
                "DirectOneVm",
                "VmListOneVm",
                "ReportOneVm",
                "InventoryTwoHosts",
                "LineageTwoHosts",
                "ForgetTwoHosts",
                "AwayOneVm",
                "IntentTwoHosts",
                "DisableOneStorage",
                "CellOffThreeHosts",
                "CellOffTwoOrders",
                "StoragesSwapped",
                "BeatAgeOneReader",
                "OffPeersThreeHosts",
                "TurnsThreeHosts",
                "FreezeStandIns",
                "TrustTwoAgents",
                "BlocklistAttached",
                "BlocklistUnguarded"
            })
    void holdsInASmallSpace(String configuration) throws Exception {
        Tlc.Verdict verdict = Tlc.check(configuration);
        assertThat(verdict.violated()).as("see %s", verdict.output()).isEqualTo(Tlc.NOTHING);
    }

    /** Minutes: {@code -Dqf.test.tier=nightly}, which {@code qf test --all} says. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "LeaseTwoHosts",
                "RegisterOneStorage",
                "CountsThreeHosts",
                "PermitTakeover",
                "PermitStatus",
                "PermitOldHolder",
                "PermitOperator",
                "PermitEndedHolder",
                "PermitTwoHostsShell",
                "LeaseTwoHostsLong",
                "LeaseOldKeeper",
                "CountdownDefaults",
                "LeaseThreeHosts",
                "WitnessThreeStorages",
                "WitnessTwoClaims",
                "StoragesGrown",
                "StoragesReplaced",
                "RegisterRestored",
                "RegisterThreeStorages",
                "RegisterRestart",
                "CheckpointOneBlock",
                "LeaseRestart",
                "PermitMoves",
                "PermitThreeHosts",
                "PermitHook",
                "PermitShutdown",
                "CountsFourHosts",
                "TermsThreeStorages",
                "DisableThreeStorages",
                "StandInOneHost",
                "StandInTwoLiberties",
                "VoteOneHost",
                "JoinOneHost",
                "HoldOneHost",
                "FreezeConfirmed",
                "FreezeThreeHosts",
                "FreezeFourHosts"
            })
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void holdsInTheLargerConfiguration(String configuration) throws Exception {
        holds(configuration);
    }

    static Stream<Arguments> rules() {
        return Stream.of(
                arguments("LeaseTwoHosts", Set.of("Latch"), "StopsByItself"),
                arguments("StoragesSwapped", Set.of("ClosedIsLast"), "OneRecord"),
                arguments("StoragesSwapped", Set.of("SealedFirst"), "NothingAfterLastSeen"),
                arguments("StoragesSwapped", Set.of("SealThenBeats"), "NothingAfterLastSeen"),
                arguments("StoragesSwapped", Set.of("SealNamesTheNextVersion"), "NothingAfterLastSeen"),
                arguments("StoragesSwapped", Set.of("OnlyOpenStoragesRenew"), "NothingAfterLastSeen"),
                arguments("StoragesSwapped", Set.of("LastBeatsCopied"), "NothingAfterLastSeen"),
                arguments("StoragesSwapped", Set.of("UsedIsNotFormatted"), "NoVoteLost"),
                arguments("StoragesGrown", Set.of("PublishedFirst"), "NoVoteLost"),
                arguments("StoragesReplaced", Set.of("AddedAnswersFirst"), "NoVoteLost"),
                arguments("DirectOneVm", Set.of("OwnDecision"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("StoredBeforeOrdered"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("StandInMarks"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("UsedBeforeAdmitted"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("AdmitsOnce"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("BeatOmitsVm"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("OrderedIsNotIdle"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("IdleIsTaken"), "NeverTwice"),
                arguments("DirectOneVm", Set.of("NoRule"), "NeverInOneChange"),
                arguments("ReportOneVm", Set.of("MarkerSurvives"), "NeverTwice"),
                arguments("ReportOneVm", Set.of("LastWritesFirst"), "NeverTwice"),
                arguments("ReportOneVm", Set.of("SeenBeforeGivenUp"), "NeverTwice"),
                arguments("ReportOneVm", Set.of("NoRedemptionWaits"), "NeverTwice"),
                arguments("ReportOneVm", Set.of("NoRule"), "NeverMoves"),
                arguments("LeaseTwoHosts", Set.of("AgeFromProcessStart", "FirstReadIsChange"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("YoungPromiseIsSeen"), "SeenIsNotFenced"),
                arguments("WitnessThreeStorages", Set.of("MailboxRead"), "NothingAfterLastSeen"),
                arguments("ArrivalCopied", Set.of("StoringVoids"), "NoSecondProcess"),
                arguments("ArrivalCopied", Set.of("SingleUse"), "NoSecondProcess"),
                arguments("ArrivalAborted", Set.of("JobChecked"), "NeverTwice"),
                arguments("InventoryTwoHosts", Set.of("OnlyItsBasis"), "NoEditIsLost"),
                arguments("InventoryTwoHosts", Set.of("OnlySeenUndefine"), "NoEditIsLost"),
                arguments("InventoryTwoHosts", Set.of("KeepsSuperseded"), "NoneReturns"),
                arguments("PermitTwoHosts", Set.of("ClaimedMayNotClaim"), "NoMutualFence"),
                arguments("PermitTwoHosts", Set.of("BootBarrier"), "NoStaleKill"),
                arguments("RegisterOneStorage", Set.of("CarriesDecided"), "Agreement"),
                arguments("RegisterOneStorage", Set.of("CarriesDecided"), "FreshAnswer"),
                arguments("RegisterOneStorage", Set.of("PhaseOneFirst"), "Agreement"),
                arguments("RegisterOneStorage", Set.of("AdoptAccepted"), "Agreement"),
                arguments("RegisterOneStorage", Set.of("ShownIsDecided"), "Agreement"),
                arguments("StandInOneHost", Set.of("LockBeforeUptime"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("BriefBeforePromise"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("LookAfterArrival"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("YieldsToLock"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("Tripwire"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("StaleBriefEmptied"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("NotedAcksCount"), "PromiseIsKept"),
                arguments("StandInOneHost", Set.of("LookAfterNote"), "PromiseIsKept"),
                arguments("StandInTwoLiberties", Set.of("BriefBeforeDisarm"), "TermsAreHeld"),
                arguments("StandInTwoLiberties", Set.of("AnnounceBeforeBeat"), "TermsAreHeld"),
                arguments("StandInTwoLiberties", Set.of("TermsAnew"), "TermsAreHeld"),
                arguments("StandInTwoLiberties", Set.of("SequenceJumps"), "TermsAreHeld"),
                arguments("StandInOneHost", Set.of("LatchSilences"), "LatchedIsSilent"),
                arguments("CountsThreeHosts", Set.of("GoneUntilItJoins"), "RenewedBeforeLastSeen"));
    }

    static Stream<Arguments> rulesOfVmLists() {
        return Stream.of(
                arguments("VmListOneVm", Set.of("HookEnforces"), "NeverTwice"),
                arguments("VmListOneVm", Set.of("StartIsOver"), "NeverTwice"),
                arguments("VmListOneVm", Set.of("ExitIsNoStart"), "NeverTwice"),
                arguments("VmListOneVm", Set.of("LoadingIsAStart"), "StartsKeepItComplete"),
                arguments("VmListOneVm", Set.of("DescribedBeforeEnded"), "LastWritesAwaited"));
    }

    /** The first row is the rule of 0.6. */
    static Stream<Arguments> rulesOfSwitchOvers() {
        return Stream.of(
                arguments("SwitchOverOneVm", Set.of("ArrivesPaused", "SparesSource"), "OneCopy"),
                arguments("SwitchOverOneVm", Set.of("SparesSource"), "NoNeedlessLoss"),
                arguments("SwitchOverOneVm", Set.of("NeedsConfirmation"), "OneCopy"),
                arguments("SwitchOverOneVm", Set.of("NeedsWord"), "OneCopy"),
                arguments("SwitchOverOneVm", Set.of("AwaitsJob"), "NoNeedlessLoss"),
                arguments("SwitchOverOneVm", Set.of("ResumesSource"), "NeverFrozen"),
                arguments("SwitchOverOneVm", Set.of("DiscardsOrphan"), "NeverFrozen"),
                arguments("WritersTwoHosts", Set.of("LooksFirst"), "NoNeedlessPause"),
                arguments("WritersTwoHosts", Set.of("AsksAgain"), "NoneIsOverlooked"),
                arguments("WritersTwoHosts", Set.of("AgeAtQuestion"), "NoneIsOverlooked"),
                arguments("WritersTwoHosts", Set.of("OrderOfHosts"), "OneGoesOn"));
    }

    static Stream<Arguments> rulesOfDefinitions() {
        return Stream.of(
                arguments("LineageTwoHosts", Set.of("DisksAreJudged"), "NoOutdatedStart"),
                arguments("LineageTwoHosts", Set.of("HookHeedsMarks"), "NoOutdatedStart"),
                arguments("LineageTwoHosts", Set.of("EditsAreMarked"), "NoOutdatedStart"),
                arguments("LineageTwoHosts", Set.of("SettledStamp"), "NoOutdatedStart"),
                arguments("LineageTwoHosts", Set.of("OwnBeat"), "NoOutdatedStart"),
                arguments("LineageTwoHosts", Set.of("BehindPublishesNothing"), "NobodyOverrules"),
                arguments("AwayOneVm", Set.of("StandInReports"), "NoOutdatedStart"),
                arguments("AwayOneVm", Set.of("FilesFirst"), "NoOutdatedStart"),
                arguments("AwayOneVm", Set.of("UnfetchedIsReported"), "NoOutdatedStart"),
                arguments("AwayOneVm", Set.of("StandInKeepsReports"), "NoOutdatedStart"),
                arguments("AwayOneVm", Set.of("ReportOutlastsEntry"), "NoOutdatedStart"),
                arguments("AwayOneVm", Set.of("ReportNamesItsStamp"), "UnchangedRestarts"),
                arguments("IntentTwoHosts", Set.of("ReportsItsStarts"), "OutcomeIsFinal"),
                arguments("IntentTwoHosts", Set.of("EveryHostConfirms"), "OutcomeIsFinal"),
                arguments("IntentTwoHosts", Set.of("AgentChecksIntent"), "OutcomeIsFinal"),
                arguments("IntentTwoHosts", Set.of("StartNamesItsRun"), "OwnerIsNotUndone"),
                arguments("IntentTwoHosts", Set.of("StopNamesItsRun"), "OwnerIsNotUndone"),
                arguments("IdleOneHost", Set.of("CoreKnowsFirst"), "CountedRuns"),
                arguments("IdleOneHost", Set.of("KeeperChecksAgain"), "CountedRuns"),
                arguments("DisableOneStorage", Set.of("StoredFirst"), "ProvenHeldAnExpiry"),
                arguments("DisableOneStorage", Set.of("HeldIsNotStored"), "ProvenHeldAnExpiry"),
                arguments("DisableOneStorage", Set.of("DisabledRefuses"), "DisabledFencesNobody"),
                arguments("CellOffThreeHosts", Set.of("ProofNamesOrder"), "StaysOff"),
                arguments("CellOffThreeHosts", Set.of("RebootIsNoObeying"), "StaysOff"),
                arguments("CellOffThreeHosts", Set.of("EndIsStored"), "NoNeedlessWait"),
                arguments("CellOffThreeHosts", Set.of("ObeyingIsStored"), "NoNeedlessWait"),
                arguments("ForgetTwoHosts", Set.of("ForgottenRowsEnd"), "NoVmReturns"),
                arguments("ForgetTwoHosts", Set.of("UnlistedVmEnds"), "NoVmReturns"),
                arguments("ForgetTwoHosts", Set.of("LaterLifeReplaces"), "NoVmReturns"),
                arguments("ForgetTwoHosts", Set.of("TombstoneStopsDefinition"), "NoVmReturns"),
                arguments("ForgetTwoHosts", Set.of("DefinitionKeepsTombstone"), "NoVmReturns"),
                arguments("ForgetTwoHosts", Set.of("NewLife"), "NoVmIsLost"),
                arguments("ForgetTwoHosts", Set.of("OnlyWhatItHad"), "NoVmIsLost"));
    }

    static Stream<Arguments> rulesThatTakeLonger() {
        return Stream.of(
                arguments("PermitTwoHosts", Set.of("FlightTime"), "NoStaleKill"),
                arguments("LeaseTwoHosts", Set.of("TwoWatchdogTimes"), "ProvenIsGone"),
                arguments("RegisterOneStorage", Set.of("OneOutstanding"), "Agreement"),
                arguments("LeaseTwoHosts", Set.of("CloseFeeds"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("FeedStopsEarly"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("Margin"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("RenewalAtStart"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("MailboxRead"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("WriteThenRead"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("SlotRead"), "ProvenIsGone"),
                arguments("LeaseTwoHosts", Set.of("ExpiredIsLatched"), "StopsByItself"),
                arguments("LeaseThreeHosts", Set.of("Promises"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("PromiseSurvives"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("AgeFromProcessStart"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("AgeOfPromise"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("TakeoverRedoes"), "ProvenIsGone"),
                arguments("LeaseThreeHosts", Set.of("SuspectOnlySilent"), "SeenIsNotFenced"),
                arguments("WitnessThreeStorages", Set.of("SuspectWriteThenRead"), "NothingAfterLastSeen"),
                arguments("WitnessThreeStorages", Set.of("SameMajority"), "NothingAfterLastSeen"),
                arguments("WitnessThreeStorages", Set.of("HeldIsNotClean"), "NothingAfterLastSeen"),
                arguments("WitnessThreeStorages", Set.of("BlockPerClaimer"), "NothingAfterLastSeen"),
                arguments("PermitTwoHosts", Set.of("OnlyJoinedLives"), "NoStaleKill"),
                arguments("PermitTwoHosts", Set.of("ChildHoldsLock"), "NoStaleKill"),
                arguments("PermitTwoHosts", Set.of("UnarmedIsUnproven", "ArmedBeforeStart"), "NeverTwice"),
                arguments("PermitTwoHostsShell", Set.of("HeldBySomebody"), "NeverTwice"),
                arguments("PermitTwoHostsShell", Set.of("StartBarrier"), "NeverTwice"),
                arguments("PermitTwoHostsShell", Set.of("ClaimedMayNotStart"), "NeverTwice"),
                arguments("PermitTwoHostsShell", Set.of("EndsInRecord"), "NeverTwice"),
                arguments("PermitTwoHostsShell", Set.of("KillByIncarnation"), "NoStaleKill"),
                arguments("PermitTakeover", Set.of("TwoLevels"), "NoStaleKill"),
                arguments("PermitTakeover", Set.of("IntentNotTakenOver"), "NoStaleKill"),
                arguments("LeaseRestart", Set.of("BothMajorities"), "ProvenIsGone"),
                arguments("LeaseRestart", Set.of("HeldIsNotStored"), "ProvenIsGone"),
                arguments("LeaseRestart", Set.of("KeeperBeforeBeat"), "ProvenIsGone"),
                arguments("PermitMoves", Set.of("MoveInRecord"), "NeverTwice"),
                arguments("CheckpointOneBlock", Set.of("SpareCopyFirst"), "StaysReadable"),
                arguments("CheckpointOneBlock", Set.of("SecondRead"), "NeverOlder"),
                arguments("RegisterRestored", Set.of("OldStorageIsOut"), "Agreement"),
                arguments("CountsThreeHosts", Set.of("JoinedAcknowledge"), "RenewedBeforeLastSeen"),
                arguments("CountsThreeHosts", Set.of("JoinsBehindClaim"), "RenewedBeforeLastSeen"),
                arguments("CountsThreeHosts", Set.of("ProofOfItsEpoch"), "RenewedBeforeLastSeen"),
                arguments("CountsFourHosts", Set.of("EveryEpochSince"), "RenewedBeforeLastSeen"),
                arguments("CountsFourHosts", Set.of("RecordSurvives"), "RenewedBeforeLastSeen"),
                arguments("CountsFourHosts", Set.of("EpochOfTheAcknowledged"), "RenewedBeforeLastSeen"),
                arguments("CountsThreeHosts", Set.of("EndedUntilItJoins"), "RenewedBeforeLastSeen"),
                arguments("CountsThreeHosts", Set.of("OnlyEndedLives"), "RenewedBeforeLastSeen"),
                arguments("PermitHook", Set.of("IdleHoldsNothing"), "NeverTwice"),
                arguments("PermitHook", Set.of("HookNeedsProof"), "NeverTwice"),
                arguments("CountsThreeHosts", Set.of("NoFreshLease"), "RenewedBeforeLastSeen"),
                arguments("PermitShutdown", Set.of("DownIsEmpty"), "NeverTwice"),
                arguments("PermitShutdown", Set.of("ClaimedMayNotStart"), "NeverTwice"),
                arguments("TermsThreeStorages", Set.of("KeeperFirst"), "ProvenHeldAnExpiry"),
                arguments("TermsThreeStorages", Set.of("StoredFirst"), "ProvenHeldAnExpiry"),
                arguments("TermsThreeStorages", Set.of("HeldIsNotStored"), "ProvenHeldAnExpiry"),
                arguments("TermsThreeStorages", Set.of("CountsOn"), "ProvenHeldAnExpiry"),
                arguments("TermsThreeStorages", Set.of("NewestHolds"), "ProvenHeldAnExpiry"));
    }

    static Stream<Arguments> rulesOfMessages() {
        return Stream.of(
                arguments("VoteOneHost", Set.of("UnderTheLock"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("MarkShowsAgent"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("SecondLook"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("OwnAcksCount"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("MarkUnderTheLock"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("PromiseIsListed"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("BriefBars"), "PromiseIsKept"),
                arguments("VoteOneHost", Set.of("TripwireLast"), "PromiseIsKept"),
                arguments("CountsFourHosts", Set.of("ToldIsNewer"), "RenewedBeforeLastSeen"),
                arguments("JoinOneHost", Set.of("RequestAfterFlight"), "JoinedAfterFlight"),
                arguments("JoinOneHost", Set.of("RequestNamesEntry"), "RunningIsRecorded"));
    }

    static Stream<Arguments> rulesOfOutages() {
        return Stream.of(
                arguments("TurnsThreeHosts", Set.of("MostMembers"), "OneAtATime"),
                arguments("TurnsThreeHosts", Set.of("AnswersExpire"), "OneAtATime"),
                arguments("TurnsThreeHosts", Set.of("EachAnswerRenews"), "OneAtATime"),
                arguments("TurnsThreeHosts", Set.of("NewAgentPauses"), "OneAtATime"),
                arguments("TurnsThreeHosts", Set.of("NewHostStays"), "NoCascade"),
                arguments("TurnsThreeHosts", Set.of("NoRule"), "NeverBoth"),
                arguments("HoldOneHost", Set.of("HoldOnStorages"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("ShortBeforeBeat"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("LongFromItsBeat"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("EachHoldAnew"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("WaitsForHold"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("ReleaseBeforeBeat"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("StandInTellsHold"), "ProvenIsGone"),
                arguments("HoldOneHost", Set.of("SuccessorTellsHold"), "ProvenIsGone"),
                arguments("FreezeThreeHosts", Set.of("NoClaimOnFrozen"), "ProvenStaysFrozen"),
                arguments("FreezeThreeHosts", Set.of("FrozenKeepsPromises"), "ProvenStaysFrozen"),
                arguments("FreezeThreeHosts", Set.of("FrozenNotesTime"), "ProvenStaysFrozen"),
                arguments("FreezeThreeHosts", Set.of("VersionOfPromises"), "ProvenStaysFrozen"),
                arguments("FreezeConfirmed", Set.of("FencedVetoes"), "ProvenStaysFrozen"),
                arguments("FreezeConfirmed", Set.of("ProbeReachesConfirmer"), "ProvenStaysFrozen"),
                arguments("FreezeConfirmed", Set.of("ConfirmedIsUnheard"), "ProvenStaysFrozen"),
                arguments("FreezeStandIns", Set.of("OnlyAgentsOverrule"), "ProvenStaysFrozen"),
                arguments("FreezeStandIns", Set.of("AgentsReadTheProof"), "ProvenStaysFrozen"),
                arguments("FreezeStandIns", Set.of("NoRule"), "NeverOverrules"),
                arguments("FreezeFourHosts", Set.of("NoNewerRecord"), "ProvenStaysFrozen"),
                arguments("FreezeThreeHosts", Set.of("NoRule"), "NeverResumes"));
    }

    static Stream<Arguments> rulesOfProofs() {
        return Stream.of(
                arguments("CountdownOneHost", Set.of("VerifiedFirst"), "ResetWhateverHappens"),
                arguments("CountdownShortLease", Set.of("LateFeedCounts"), "ResetBeforeTheMargin"),
                arguments("CountdownOneHost", Set.of("CloseCounts"), "ResetBeforeTheMargin"),
                arguments("CountdownOneHost", Set.of("BothCount"), "ResetWhateverHappens"),
                arguments("CountdownOneHost", Set.of("CloseBeforeOpen"), "ResetWhateverHappens"),
                arguments("CountdownOneHost", Set.of("HeirAssumesFeed"), "ResetWhateverHappens"),
                arguments("CountdownOneHost", Set.of("SpareHolds"), "ResetBeforeTheMargin"),
                arguments("CountdownOneHost", Set.of("OnlyToOneThatLowers"), "ResetWhateverHappens"),
                arguments("PermitTwoHosts", Set.of("ProofWaitsForOff"), "NoStaleKill"),
                arguments("PermitTakeover", Set.of("IntentOutlivesProof"), "NoStaleKill"),
                arguments("PermitTakeover", Set.of("OnlyNewestProves"), "OneClaim"),
                arguments("PermitEndedHolder", Set.of("EndsWithHolder"), "NoOrphanIntent"),
                arguments("PermitEndedHolder", Set.of("CallRunsOut"), "NoStaleKill"),
                arguments("PermitEndedHolder", Set.of("OffWithinLease"), "NoStaleKill"),
                arguments("PermitStatus", Set.of("SecondStatus"), "NeverTwice"),
                arguments("PermitStatus", Set.of("StatusOfThisLife"), "ProvenIsDead"),
                arguments("PermitStatus", Set.of("TrustedDevice"), "NeverTwice"),
                arguments("PermitOperator", Set.of("ConfirmationOfThisLife"), "ProvenIsDead"),
                arguments("PermitOperator", Set.of("ConfirmationWaits"), "NeverTwice"));
    }

    static Stream<Arguments> rulesOfDevices() {
        return Stream.of(
                arguments("PermitStatus", Set.of("BothStatusesFirst"), "NeverTwice"),
                arguments("PermitStatus", Set.of("StatusOfTheJoined"), "ProvenIsDead"),
                arguments("OffPeersThreeHosts", Set.of("EveryMember"), "ProvenIsGone"),
                arguments("OffPeersThreeHosts", Set.of("FromTheQuery"), "ProvenIsGone"),
                arguments("OffPeersThreeHosts", Set.of("TrustedDevice"), "ProvenIsGone"),
                arguments("OffPeersThreeHosts", Set.of("AgeFromProcessStart"), "ProvenIsGone"),
                arguments("OffPeersThreeHosts", Set.of("NoRule"), "NeverOutlives"),
                arguments("TrustTwoAgents", Set.of("DistrustLasts"), "KnownDoubtProvesNothing"),
                arguments("TrustTwoAgents", Set.of("DistrustStored"), "KnownDoubtProvesNothing"),
                arguments("TrustTwoAgents", Set.of("PeersAreAsked"), "KnownDoubtProvesNothing"),
                arguments("TrustTwoAgents", Set.of("SettlesOnHold"), "KnownDoubtProvesNothing"),
                arguments("TrustTwoAgents", Set.of("SettlesAfterFailure"), "KnownDoubtProvesNothing"));
    }

    /** The last row is a known limit: a lost guard and an attached disk, both within one failover. */
    static Stream<Arguments> rulesOfCeph() {
        return Stream.of(
                arguments("BeatAgeOneReader", Set.of("SequenceFollowsClock"), "NoRenewalAfterDate"),
                arguments("BeatAgeOneReader", Set.of("OnlyTimedBeats"), "NoRenewalAfterDate"),
                arguments("BeatAgeOneReader", Set.of("SameIncarnation"), "NoRenewalAfterDate"),
                arguments("BeatAgeOneReader", Set.of("NumbersApart"), "NoRenewalAfterDate"),
                arguments("BeatAgeOneReader", Set.of("Drift"), "NoRenewalAfterDate"),
                arguments("BeatAgeOneReader", Set.of("NoRule"), "AlwaysDatedByRead"),
                arguments("BlocklistAttached", Set.of("AddressListed"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("AllHostsCheck"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("EntryConfirmed"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("WaitsForWatchdog"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("StartChecked"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("NewClientHasMap"), "NeverTwice"),
                arguments("BlocklistAttached", Set.of("LeaseEnded"), "LeaseKeepsDisks"),
                arguments("BlocklistAttached", Set.of("DoesNotFreeze"), "LeaseKeepsDisks"),
                arguments("BlocklistAttached", Set.of("ResetIsDue"), "OneGuest"),
                arguments("BlocklistAttached", Set.of("NoRule"), "NeverEarly"),
                arguments("BlocklistUnguarded", Set.of("SaysCephOnly"), "NeverTwice"),
                arguments("BlocklistUnguarded", Set.of("OwnedIsListed"), "NeverTwice"),
                arguments("BlocklistBoth", Set.of("NoRule"), "NeverTwice"));
    }

    @ParameterizedTest
    @MethodSource("rulesOfSwitchOvers")
    @Extended
    void withoutARuleOfTheSwitchOverItIsViolated(String configuration, Set<String> rules, String property)
            throws Exception {
        withoutTheRuleItIsViolated(configuration, rules, property);
    }

    @ParameterizedTest
    @MethodSource("rulesOfCeph")
    @Nightly
    void withoutARuleOfCephItIsViolated(String configuration, Set<String> rules, String property) throws Exception {
        withoutTheRuleItIsViolated(configuration, rules, property);
    }

    @ParameterizedTest
    @MethodSource({"rulesThatTakeLonger", "rulesOfProofs", "rulesOfDevices", "rulesOfOutages", "rulesOfMessages"})
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void withoutTheRuleItIsViolatedAfterLonger(String configuration, Set<String> rules, String property)
            throws Exception {
        withoutTheRuleItIsViolated(configuration, rules, property);
    }

    @ParameterizedTest
    @MethodSource({"rules", "rulesOfDefinitions", "rulesOfVmLists"})
    @Nightly
    void withoutTheRuleItIsViolated(String configuration, Set<String> rules, String property) throws Exception {
        Tlc.Verdict verdict = Tlc.checkWithout(configuration, rules, property);
        assertThat(verdict.violated()).as("see %s", verdict.output()).isEqualTo(property);
    }
}
